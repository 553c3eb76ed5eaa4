/** Combines one trap with the layouts, values, releases, clients and wrappers that the fixer supports. */
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import type { Files } from '../../../support/project.ts';
import { manifest } from '../fix-project.ts';
import { LAYOUTS, type Parts } from '../generator/layouts.ts';
import { indent } from '../generator/programs.ts';
import { LEADER_TRAPS, writeLeader } from './leaders.ts';
import { CLIENTS, FORMS, usualMethods, writeClient, writeStore, type Form } from './store.ts';
import { TRAPS, type Changes, type Trap } from './traps.ts';

/** A leading `=` gives the value a variable. */
const VALUES = { literal: "'1'", id: 'id', clock: '=String(Date.now())', uuid: '=randomUUID()' };

const RELEASES = {
  del: 'await REDIS.del(KEY);',
  'del with handler': "await REDIS.del(KEY).catch(() => console.info('not released'));",
  'get, del': 'if ((await REDIS.get(KEY)) === VALUE) await REDIS.del(KEY);',
};

const RENEWALS = { none: '', expire: 'await work();\nawait REDIS.expire(key, 600);\n' };

export interface Traits {
  readonly trap: TrapName;
  readonly spelling: number;
  readonly layout: string;
  readonly client: keyof typeof CLIENTS;
  readonly form: Form | 'none';
  /** What the store calls its SET NX. The sources are written with `add`. */
  readonly addName: 'add' | 'setNx';
  readonly prefix: '' | 'app:';
  readonly value: keyof typeof VALUES;
  readonly release: keyof typeof RELEASES;
  readonly renewal: keyof typeof RENEWALS;
  readonly isTyped: boolean;
  readonly hasRuntime: boolean;
}

type TrapName = keyof typeof TRAPS | keyof typeof LEADER_TRAPS;

const keysOf = <Table extends object>(table: Table) => Object.keys(table) as (keyof Table & string)[];

export const TRAP_NAMES: readonly TrapName[] = [...keysOf(TRAPS), ...keysOf(LEADER_TRAPS)];

export const isLeader = (trap: TrapName): trap is keyof typeof LEADER_TRAPS => trap in LEADER_TRAPS;

/** These keep state in objects whose types `annotate` cannot write. */
const UNTYPED_LAYOUTS = /handle|^object(?! literal)|field|injected|prototype|context|map|list|tuple/;

export function traitsWith(trap: TrapName): fc.Arbitrary<Traits> {
  const { needs = {} }: Trap<unknown> = isLeader(trap) ? LEADER_TRAPS[trap] : TRAPS[trap];
  const oneOf = <Name extends keyof Traits>(name: Name, all: readonly Traits[Name][]) =>
    fc.constantFrom<Traits[Name][]>(...(needs[name] ?? all));
  return fc
    .record({
      trap: fc.constant(trap),
      // A multiple of each number of spellings.
      spelling: fc.nat(5),
      layout: oneOf('layout', keysOf(LAYOUTS)),
      client: oneOf('client', keysOf(CLIENTS)),
      form: oneOf('form', ['none', 'none', ...FORMS]),
      addName: oneOf('addName', ['add', 'setNx']),
      prefix: oneOf('prefix', ['', 'app:']),
      value: oneOf('value', keysOf(VALUES)),
      release: oneOf('release', keysOf(RELEASES)),
      renewal: oneOf('renewal', ['none', 'none', 'expire']),
      isTyped: oneOf('isTyped', [true, false]),
      hasRuntime: oneOf('hasRuntime', [true, false]),
    })
    .filter(({ layout, isTyped }) => !isTyped || !UNTYPED_LAYOUTS.test(layout));
}

const PARAMETER_TYPES: Readonly<Record<string, string>> = {
  id: 'string',
  key: 'string',
  value: 'string',
  owner: 'string',
  left: 'number',
  work: '() => Promise<string>',
};

/** The layouts are JavaScript, and each name of a parameter has one meaning in all of them. */
const annotate = (code: string): string =>
  code.replaceAll(/(?<!(?:if|catch) )\(([\w, =]+)\)(?= {| =>)/g, (_, list: string) => {
    const typed = list
      .split(', ')
      .map((name) => (PARAMETER_TYPES[name] ? `${name}: ${PARAMETER_TYPES[name]}` : name));
    return `(${typed.join(', ')})`;
  });

/** How the lock's code sends its commands. */
export interface Commands {
  readonly import: string;
  /** Goes before `get`, `expire` and `del`. */
  readonly receiver: string;
  readonly acquire: (key: string, value: string) => string;
}

function commandsOf({ form, client }: Traits): Commands {
  if (form === 'none')
    return {
      import: "import { client } from './client.js';",
      receiver: 'client.',
      acquire: (key, value) => `client.set(${key}, ${value}, ${CLIENTS[client].ifAbsent('600')})`,
    };
  const receiver = form === 'functions' ? '' : 'store.';
  return {
    import: `import { ${receiver ? 'store' : 'add, del, expire, get'} } from './store.js';`,
    receiver,
    acquire: (key, value) => `${receiver}add(${key}, ${value}, 600)`,
  };
}

function writeRequest(chosen: Traits, commands: Commands, changes: Changes): Record<string, string> {
  const made = VALUES[chosen.value];
  const value = made.startsWith('=') ? 'value' : made;
  const usual: Parts = {
    declare: made.startsWith('=') ? `const value = ${made.slice(1)};` : '',
    value,
    acquire: (key = 'key', stored = value) => commands.acquire(key, stored),
    release: (key = 'key', stored = value) =>
      RELEASES[chosen.release]
        .replaceAll('REDIS.', commands.receiver)
        .replaceAll('KEY', () => key)
        .replace('VALUE', stored),
    work: `${RENEWALS[chosen.renewal].replace('REDIS.', commands.receiver)}const result = await work();`,
  };
  const layout = changes.layout ?? LAYOUTS[chosen.layout];
  const { helpers = '', body = '' } = layout?.({ ...usual, ...changes.parts?.(usual) }) ?? {};
  const imports = chosen.value === 'uuid' ? "import { randomUUID } from 'node:crypto';" : '';
  const head = [imports, commands.import, changes.head ?? ''].join('\n');
  return (
    changes.modules?.(head, body) ?? {
      'main.ts': `${head}\n${annotate(`${helpers}\nexport async function run(id, work) {\n${body}\n}`)}`,
    }
  );
}

/** `main` exports `run(id, work)`, or for a leader `start(work)` and `stop()`. */
export function writeApplication(chosen: Traits, { isCorrected = false } = {}): Files {
  const { trap, form, prefix } = chosen;
  const dialect = CLIENTS[chosen.client];
  const commands = commandsOf(chosen);
  const key = prefix ? `\`${prefix}\${key}\`` : 'key';
  const usual = usualMethods(dialect, key);
  const spell = <T>(...spellings: [T, ...T[]]): T =>
    spellings[chosen.spelling % spellings.length] ?? spellings[0];
  const read = `${commands.receiver}get(key)`;
  const context = {
    dialect,
    form,
    prefix: form === 'none' ? '' : prefix,
    key,
    usual,
    read,
    spell,
    isCorrected,
  };
  const changes: Changes = isLeader(trap) ? {} : TRAPS[trap].write(context);
  const modules: Record<string, string> = {
    'client.ts': writeClient(dialect),
    ...(form !== 'none' && {
      'store.ts': writeStore(form, { ...changes.store, methods: { ...usual, ...changes.store?.methods } }),
    }),
    ...(isLeader(trap)
      ? { 'main.ts': writeLeader(LEADER_TRAPS[trap].write(context), commands, chosen) }
      : writeRequest(chosen, commands, changes)),
    ...changes.files,
  };
  const files = Object.entries(modules).map(([name, source]): [string, string] => {
    const code = source.replaceAll(/\badd\b/g, chosen.addName);
    const isDeclaredApart = name.replace('.ts', '.d.ts') in modules;
    return chosen.isTyped && !isDeclaredApart
      ? [name, `${indent(code)}\n`]
      : [name.replace('.ts', '.js'), transformSync(code, { loader: 'ts' }).code];
  });
  const hasTests = files.some(([name]) => name.includes('.test.'));
  return {
    ...Object.fromEntries(files),
    'package.json': manifest(chosen.hasRuntime, {
      type: 'module',
      ...(hasTests && { devDependencies: { vitest: '*' } }),
    }),
  };
}
