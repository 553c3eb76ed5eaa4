import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { Pool } from 'pg';
import { LocksModule } from './locks.module.js';
import { StockService } from './stock.service.js';

@Module({
  imports: [LocksModule],
  // Without a listener, a broken idle connection ends the process. The pool replaces it.
  providers: [{ provide: Pool, useFactory: () => new Pool().on('error', () => undefined) }, StockService],
})
export class AppModule implements OnApplicationShutdown {
  constructor(private readonly db: Pool) {}

  async onApplicationShutdown(): Promise<void> {
    await this.db.end();
  }
}
