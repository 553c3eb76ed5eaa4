/** Ordinary ways to register several handlers in one file. */

interface Handler {
  readonly name: string;
  /** Its statements, which read the parameter `input`. */
  readonly body: string;
}

type Host = (handlers: readonly Handler[]) => string;

const arrow = ({ body }: Handler): string => `async (input) => {\n${body}}`;

/** Writes the set-up, then one piece of code for each handler, then the rest. */
const each =
  (setUp: string, register: (handler: Handler) => string, end = ''): Host =>
  (handlers) =>
    [setUp, ...handlers.map(register), end].join('\n');

const route = (one: Handler): string => `app.post('/${one.name}', ${arrow(one)});`;
const declared = ({ name, body }: Handler): string => `async function ${name}(input) {\n${body}}`;
const EXPRESS = "import express from 'express';\nconst app = express();";
const BULL = "import Queue from 'bull';\nconst queue = new Queue('jobs');";
const job = (one: Handler): string => `queue.process('${one.name}', ${arrow(one)});`;

export const HOSTS: Readonly<Record<string, Host>> = {
  'Express routes': each(EXPRESS, route, 'app.listen(3000);'),
  'routes behind middleware': each(
    `${EXPRESS}\nconst guard = (request, response, next) => (request.user ? next() : response.end());`,
    (one) => `app.post('/${one.name}', guard, ${arrow(one)});`,
  ),
  'wrapped routes': each(
    `${EXPRESS}\nconst caught = (fn) => (request, response, next) => fn(request, response).catch(next);`,
    (one) => `app.post('/${one.name}', caught(${arrow(one)}));`,
  ),
  'named routes': each(EXPRESS, (one) => `${declared(one)}\napp.post('/${one.name}', ${one.name});`),
  'routes in a set-up function': each('export function mount(app) {', route, '}'),
  'named routes in a set-up function': (handlers) =>
    handlers.map(declared).join('\n') +
    each('\nexport function mount(app) {', ({ name }) => `app.post('/${name}', ${name});`, '}')(handlers),
  'routes in an async start-up': each(
    `${EXPRESS}\nasync function main() {\nawait db.connect();`,
    route,
    'await db.migrate();\nawait db.seed();\nawait db.warm();\napp.listen(3000);\n}\nmain();',
  ),
  'chained Hono routes': each(
    "import { Hono } from 'hono';\nexport default new Hono()",
    (one) => `.post('/${one.name}', ${arrow(one)})`,
  ),
  'a Koa router': each(
    "import Router from '@koa/router';\nexport const router = new Router();",
    (one) => `router.put('${one.name}', '/${one.name}', ${arrow(one)});`,
  ),
  'a Fastify plugin': each(
    "import Fastify from 'fastify';\nFastify().register(async (fastify) => {",
    (one) => `fastify.route({ method: 'POST', url: '/${one.name}', handler: ${arrow(one)} });`,
    '});',
  ),
  'a list of routes': each(
    "import Hapi from '@hapi/hapi';\nHapi.server().route([",
    (one) => `{ method: 'POST', path: '/${one.name}', handler: ${arrow(one)} },`,
    ']);',
  ),
  'Bull jobs': each(BULL, job),
  'Bull jobs in a set-up function': each(`${BULL}\nexport function start() {`, job, '}'),
  'BullMQ workers': each(
    "import { Worker } from 'bullmq';",
    (one) => `export const ${one.name} = new Worker('${one.name}', ${arrow(one)});`,
  ),
  'cron jobs in a set-up function': each(
    "import cron from 'node-cron';\nexport function start() {",
    (one) => `cron.schedule('* * * * *', ${arrow(one)});`,
    '}',
  ),
  'timers in a set-up function': each(
    'export function start() {',
    (one) => `setInterval(${arrow(one)}, 60_000);`,
    '}',
  ),
  'awaited subscriptions': each(
    'export async function start(bus) {',
    (one) => `await bus.subscribe('${one.name}', ${arrow(one)});`,
    '}',
  ),
  'listeners of a socket': each(
    "import { io } from '@acme/sockets';\nio.on('connection', (socket) => {",
    (one) => `socket.on('${one.name}', ${arrow(one)});`,
    "socket.on('ping', async () => {\nawait db.touch();\nawait db.count();\nawait db.flush();\n});\n});",
  ),
  'listeners in a constructor': each(
    'export class Consumer {\nconstructor(events) {',
    (one) => `events.on('${one.name}', ${arrow(one)});`,
    '}\n}',
  ),
  'methods of a controller': (handlers) =>
    each(
      'export class Controller {\nmount(app) {',
      ({ name }) => `app.post('/${name}', this.${name}.bind(this));`,
      '}',
    )(handlers) + each('', ({ name, body }) => `async ${name}(input) {\n${body}}`, '}')(handlers),
  'jobs that run at once': (handlers) =>
    `${handlers.map(declared).join('\n')}\nexport const runAll = (input) => Promise.all([${handlers.map(({ name }) => `${name}(input)`).join()}]);`,
};
