/** A racing helper, and the ways in which frameworks put it around work. */
export const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

export const GATE = `${CLIENT}export async function withGate(name, work) {
  const key = 'lock:' + name;
  if (!(await redis.set(key, 'shut', 'EX', 600, 'NX'))) throw new Error('taken');
  try {
    return await work();
  } finally {
    await redis.del(key);
  }
}
export function Gated(name) {
  return (target, property, descriptor) => {
    const method = descriptor.value;
    descriptor.value = function (...args) {
      return withGate(name, () => method.apply(this, args));
    };
  };
}
export function Alone(method) {
  return function (...args) {
    return withGate(method.name, () => method.call(this, ...args));
  };
}
export const Nightly = () => Gated('night');
export const gated = (name, handler) => (request) => withGate(name, () => handler(request));
export const oneByOne = (name) => async (context, next) => {
  await withGate(name, next);
};
`;

export const GATE_IMPORT =
  "import { Alone, Gated, Nightly, gated as wrap, oneByOne, withGate } from './gate.js';\n";

const decorate = (name: string, decorator: string): string =>
  `export class Job_${name} {\n  @${decorator}\n  async ${name}(db) {\n    await db.save();\n  }\n}\n`;

export const USES = {
  call: (name, key = name) => `export const ${name} = (db) => withGate('${key}', () => db.save());\n`,
  decorator: (name, key = name) => decorate(name, `Gated('${key}')`),
  'bare decorator': (name) => decorate(name, 'Alone'),
  'composed decorator': (name) => decorate(name, 'Nightly()'),
  'route wrapper': (name, key = name) => `export const ${name} = wrap('${key}', ({ db }) => db.save());\n`,
  middleware: (name, key = name) => `router.post('/${name}', oneByOne('${key}'), save);\n`,
  'bound function': (name, key = name) => `export const ${name} = withGate.bind(null, '${key}');\n`,
  service: (name, key = name) =>
    `export async function ${name}(ctx) {\n  await ctx.service.gate.withGate('${key}', () => ctx.save());\n}\n`,
} satisfies Record<string, (name: string, key?: string) => string>;

export const inline = (name: string, key = name): string => `export async function ${name}(id, db) {
  const key = 'lock:${key}:' + id;
  if (!(await redis.set(key, 'shut', 'EX', 600, 'NX'))) return;
  try {
    await db.save(id);
  } finally {
    await redis.del(key);
  }
}
`;
