import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { AppModule } from 'example-nestjs/app.module.js';
import { StockService } from 'example-nestjs/stock.service.js';
import type { Example } from './example.ts';

export const nestjs: Example = {
  name: 'nestjs',
  lost: { code: 'LOCKPROOF_LOST' },
  busy: { status: 409 },
  start: async () => {
    Logger.overrideLogger(false);
    const app = await NestFactory.createApplicationContext(AppModule);
    return { recount: (sku) => app.get(StockService).recount(sku), close: () => app.close() };
  },
};
