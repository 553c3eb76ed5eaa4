import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { destroyGlobalApplicationContext, initializeGlobalApplicationContext } from '@midwayjs/core';
import type { StockService } from 'example-midway/stock.service.js';
import type { Example } from './example.ts';

export const midway: Example = {
  name: 'midway',
  lost: { code: 'LOCKPROOF_LOST' },
  busy: { status: 409 },
  start: async () => {
    // Midway finds the services of the folder by itself.
    const baseDir = dirname(fileURLToPath(import.meta.resolve('example-midway/configuration.js')));
    const folders = { appDir: dirname(baseDir), baseDir };
    const app = await initializeGlobalApplicationContext({ ...folders, moduleLoadType: 'esm' });
    const stock = await app.getAsync<StockService>('stockService');
    return { recount: (sku) => stock.recount(sku), close: () => destroyGlobalApplicationContext(app) };
  },
};
