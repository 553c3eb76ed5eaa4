import { expect } from 'vitest';
import { Queue, QueueEvents } from 'bullmq';
import type { Example } from './example.ts';

export const bullmq: Example = {
  name: 'bullmq',
  lost: { message: expect.stringContaining('was lost') as string },
  busy: null,
  start: async () => {
    const { shutDown } = await import('example-bullmq/worker.js');
    const connection = { url: process.env.REDIS_URL ?? '' };
    const queue = new Queue('recount', { connection });
    const events = new QueueEvents('recount', { connection });
    await events.waitUntilReady();
    return {
      recount: async (sku) => {
        const job = await queue.add('recount', { sku });
        return (await job.waitUntilFinished(events)) as number;
      },
      putOff: () => queue.getDelayedCount(),
      close: () => Promise.all([shutDown(), queue.close(), events.close()]),
    };
  },
};
