/** Leaders, which take or renew their lock on each tick of a timer, and the state in which they remember it. */
import type { Commands, Traits } from './applications.ts';
import type { Context, Trap } from './traps.ts';

/** In each text, `SELF.` goes before a field or a variable. */
interface Leader {
  readonly head?: string;
  readonly owner?: string;
  /** Declares `term`, which is truthy while the process leads. */
  readonly term: string;
  readonly begin: string;
  readonly work?: string;
  readonly end: string;
  /** Renews in a function of its own, and works afterwards without another look at `term`. */
  readonly hasHelper?: boolean;
}

const FLAG: Leader = { term: 'term = false', begin: 'SELF.term = true;', end: 'SELF.term = false;' };

export const LEADER_TRAPS = {
  'none, in a leader': { write: () => FLAG },

  "a leader's state is a connection": {
    write: ({ dialect }: Context) => ({
      head: dialect.import,
      term: `term: ${dialect.type} | null = null`,
      begin: `SELF.term = ${dialect.connect};\n${dialect.open && `await SELF.term.${dialect.open}();`}`,
      work: "await SELF.term.get('inbox');\nawait work();",
      end: `SELF.term.${dialect.close}();\nSELF.term = null;`,
    }),
  },

  "a leader reads its state after the renewal's helper": {
    write: ({ spell }) => ({
      term: 'term: { rounds: number } | null = null',
      begin: 'SELF.term = { rounds: 0 };',
      work: spell(
        'SELF.term.rounds++;\nawait work();',
        'const { rounds } = SELF.term;\nif (rounds >= 0) await work();',
      ),
      end: 'SELF.term = null;',
      hasHelper: true,
    }),
  },

  "a leader's id is unset": {
    // node-redis rejects a missing value.
    needs: { client: ['ioredis'] },
    write: ({ spell }) => ({
      ...FLAG,
      owner: spell('process.env.INSTANCE_ID!', "process.env['HOSTNAME'] as string"),
    }),
  },
} as const satisfies Record<string, Trap<Leader>>;

export function writeLeader(leader: Leader, commands: Commands, { spelling }: Traits): string {
  const { head = '', owner = 'randomUUID()', term, begin, work = 'await work();', end } = leader;
  const acquire = `await ${commands.acquire('KEY', 'SELF.owner')}`;
  const renew = `await ${commands.receiver}expire(KEY, 600);`;
  const methods = {
    ...(leader.hasHelper && { 'async renew()': `if (SELF.term) ${renew}` }),
    'async tick(work: Work)': leader.hasHelper
      ? `if (!SELF.term) {\nif (!(${acquire})) return;\n${begin}\n}\nawait SELF.renew();\n${work}`
      : `if (SELF.term) {\n${renew}\n} else if (${acquire}) {\n${begin}\n}\nif (SELF.term) {\n${work}\n}`,
    'start(work: Work)':
      'SELF.timer = setInterval(() => SELF.tick(work).catch((error) => console.info(String(error))), 1000);',
    'async stop()': `clearInterval(SELF.timer);\nif (!SELF.term) return;\n${end}\nawait ${commands.receiver}del(KEY);`,
  };
  const state = [`owner = ${owner}`, term, 'timer: NodeJS.Timeout | undefined'];
  const functions = Object.entries(methods).map(([signature, body]) => `${signature} {\n${body}\n}`);
  const asClass = `class Leader {
${state.map((field) => `private ${field};`).join('\n')}
${functions.join('\n').replaceAll('SELF.', 'this.')}
}
const leader = new Leader();
export const start = (work: Work) => leader.start(work);
export const stop = () => leader.stop();`;
  const asModule = `${state.map((variable) => `${variable.startsWith('owner') ? 'const' : 'let'} ${variable};`).join('\n')}
${functions.map((code) => code.replace(/^(async )?/, '$1function ').replaceAll('SELF.', '')).join('\n')}
export { start, stop };`;
  return `import { randomUUID } from 'node:crypto';
${head}
${commands.import}
type Work = () => Promise<string>;
const KEY = 'leader:job';
${spelling < 3 ? asClass : asModule}`;
}
