/** The playground over HTTP: both shops, the page that shows them, and the switches that break things. */
import { fileURLToPath } from 'node:url';
import staticFiles from '@fastify/static';
import Fastify, { type FastifyInstance } from 'fastify';
import { ordersApi } from '../orders/http.js';
import { MAX_CUSTOMERS } from './customers.js';
import { FAULTS, type Sale } from './sale.js';
import type { Name } from './services.js';
import type { Shop } from './shop.js';

const PAGE = fileURLToPath(new URL('../../page', import.meta.url));
const CUSTOMERS = {
  type: 'object',
  required: ['customers'],
  properties: { customers: { type: 'integer', minimum: 1, maximum: MAX_CUSTOMERS } },
};

export function buildApp(shops: Readonly<Record<Name, Shop>>, sale: Sale): FastifyInstance {
  const app = Fastify({ forceCloseConnections: true });
  app.register(staticFiles, { root: PAGE });
  for (const [name, { places }] of Object.entries(shops)) {
    for (const [number, place] of places.entries()) {
      app.register(ordersApi, { prefix: `/${name}/${number}`, place });
    }
  }

  app.get('/state', () => sale.state());
  app.post('/sale', async (_request, reply) => {
    const started = await sale.start(app.listeningOrigin);
    return reply.code(started ? 202 : 409).send();
  });
  app.put<{ Body: { customers: number } }>(
    '/customers',
    { schema: { body: CUSTOMERS } },
    ({ body }, reply) => {
      sale.crowd.size = body.customers;
      return reply.code(204).send();
    },
  );
  for (const fault of FAULTS) {
    app.post(`/break/${fault}`, (_request, reply) => {
      sale.break(fault);
      return reply.code(204).send();
    });
  }
  // Acts like Ctrl-C, after the response is sent.
  const onResponse = (): void => void process.kill(process.pid, 'SIGINT');
  app.post('/stop', { onResponse }, (_request, reply) => reply.code(202).send());
  app.addHook('preClose', () => {
    sale.close();
  });
  return app;
}
