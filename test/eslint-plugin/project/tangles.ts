/** Projects in which many paths lead from a lock to one declaration. Each has one wrong lock, in `ship.ts`. */
import type { Files } from '../../support/project.ts';
import { CLIENT } from './samples.ts';

/** Returns an index below the limit. */
export type Choose = (limit: number) => number;

export const times = (count: number, write: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => write(index)).join('\n');

/** The previous index and a random earlier one, so that the number of paths doubles at each level. */
const twoBefore = (index: number, choose: Choose): [number, number] => [
  index,
  Math.max(0, index - choose(3)),
];

/** A lock helper whose method shares its name with that of the tangle, and a request that calls both. */
const withLock = (files: Files, imports: string, call: string, parameter = ''): Files => ({
  ...files,
  'gate.ts': `${CLIENT}export class Gate {
  async take(key: string) { return (await redis.set(key, '1', 'PX', 8000, 'NX')) === 'OK'; }
  async free(key: string) { await redis.del(key); }
}`,
  'ship.ts': `import { Gate } from './gate';
${imports}
const gate = new Gate();
export async function ship(id: string, ${parameter}) {
  if (!(await gate.take('dock:lock:' + id))) return;
  try { await ${call}; } finally { await gate.free('dock:lock:' + id); }
}`,
});

const CRATE = `export class Crate {
  static of(this: typeof Crate): typeof Crate { return this; }
  static typed<T extends typeof Crate>(this: T) { return this as T; }
  static same() { return this; }
  async take(name: string) { await fetch(name); }
  async free(name: string) { await fetch(name); }
}`;

const OVERRIDE = 'async take(name: string) { await super.take(name); }';

const withCrates = (classes: string): Files =>
  withLock(
    { 'crates.ts': `${CRATE}\n${classes}` },
    "import { Crate } from './crates';",
    'crate.take(id), await crate.free(id)',
    'crate: Crate',
  );

export const TANGLES: Readonly<Record<string, (size: number, choose: Choose) => Files>> = {
  'bases that come from a call': (size, choose) =>
    withCrates(
      times(size, (i) => {
        const base = i > 0 && choose(3) === 0 ? `Crate${choose(i)}` : 'Crate';
        const method = choose(8) === 0 ? OVERRIDE : '';
        return `export class Crate${i} extends ${base}.${['of', 'typed', 'same'][choose(3)]}() { ${method} }`;
      }),
    ),
  'bases of which only the type is known': (size, choose) =>
    withCrates(`const load = (name: string): typeof Crate => (globalThis as any)[name];
${times(size, (i) => `export class Crate${i} extends load('${i}') { ${choose(8) === 0 ? OVERRIDE : ''} }`)}`),
  mixins: (size, choose) =>
    withCrates(`${times(3, (i) => `const mix${i} = (Base: typeof Crate) => class extends Base { part${i}() {} };`)}
export class Crate0 extends Crate {}
${times(size, (i) => `export class Crate${i + 1} extends mix${choose(3)}(mix${choose(3)}(Crate${choose(i + 1)})) {}`)}`),
  'a client class made by mixins': (size, choose) => ({
    'ship.ts': `import { Redis } from 'ioredis';
${times(3, (i) => `const mix${i} = (Base) => class extends Base { part${i}() {} };`)}
class Client0 extends Redis {}
${times(size, (i) => `class Client${i + 1} extends mix${choose(3)}(Client${i}) {}`)}
const redis = new Client1();
export async function ship(id: string) {
  if (!(await redis.set('dock:lock:' + id, '1', 'PX', 8000, 'NX'))) return;
  try { await fetch(id); } finally { await redis.del('dock:lock:' + id); }
}`,
  }),
  'interfaces with several bases': (size, choose) =>
    withLock(
      {
        'types.ts': `${CRATE}
export interface Hold0 { crate: Crate }
${times(size, (i) => `export interface Hold${i + 1} extends Hold${twoBefore(i, choose).join(', Hold')} {}`)}`,
      },
      `import type { Hold${size} } from './types';`,
      'hold.crate.take(id)',
      `hold: Hold${size}`,
    ),
  'type aliases': (size, choose) =>
    withLock(
      {
        'types.ts': `${CRATE}
export type Cargo0 = Crate;
${times(size, (i) => `export type Cargo${i + 1} = Cargo${twoBefore(i, choose).join(' | Cargo')};`)}`,
      },
      `import type { Cargo${size} } from './types';`,
      'cargo.take(id)',
      `cargo: Cargo${size}`,
    ),
  're-exports with import cycles': (size, choose) =>
    withLock(
      {
        'part0.ts': `${CRATE}\nexport const crate = new Crate();`,
        ...Object.fromEntries(
          Array.from({ length: size }, (_, i) => [
            `part${i + 1}.ts`,
            [...twoBefore(i, choose), choose(size)]
              .map((other) => `export * from './part${other}';`)
              .join('\n'),
          ]),
        ),
      },
      `import { crate } from './part${size}';`,
      'crate.take(id)',
    ),
  'CommonJS modules that spread each other': (size, choose) =>
    withLock(
      {
        'part0.js': 'module.exports = { async take(name) { await fetch(name); } };',
        ...Object.fromEntries(
          Array.from({ length: size }, (_, i) => [
            `part${i + 1}.js`,
            `module.exports = { ${[...twoBefore(i, choose), choose(size)].map((other) => `...require('./part${other}')`).join(', ')} };`,
          ]),
        ),
      },
      `import parts from './part${size}';`,
      'parts.take(id)',
    ),
  'aliases of a value': (size, choose) =>
    withCrates(`let crate0 = new Crate();
${times(size, (i) => `let crate${i + 1} = process.env.A ? crate${twoBefore(i, choose).join(' : crate')};`)}
export function rotate() { ${times(size, (i) => `crate${i} = crate${choose(size)};`)} }
export const unload = (id: string) => crate${size}.take(id);`),
  'aliases of a provider': (size, choose) =>
    withCrates(`export const providers = [
{ provide: 'crate0', useClass: Crate },
${times(size, (i) =>
  twoBefore(i, choose)
    .map((other) => `{ provide: 'crate${i + 1}', useExisting: 'crate${other}' },`)
    .join(''),
)}
{ provide: Crate, useExisting: 'crate${size}' }];`),
};
