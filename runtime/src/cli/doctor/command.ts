/** `lockproof doctor`: checks whether a Redis deployment is safe for locks. */
import { randomBytes } from 'node:crypto';
import { defineCommand, type Output } from '../command.ts';
import { EXIT, Problem, wrapped } from '../shared.ts';
import { getDefaultUrl, readAddress } from '../redis/address.ts';
import { NoConnectionError } from '../redis/connection.ts';
import { Deployment, type Primary } from '../redis/deployment.ts';
import { ReplyError } from '../redis/resp.ts';
import type { Texts } from '../texts.ts';
import { isUnchecked, runChecks, type Fact } from './checks.ts';
import { examine } from './examine.ts';
import { findShardKey } from './shard-key.ts';

type NodeFact = Fact & { readonly node: string };

export const command = defineCommand(
  {
    redis: { type: 'string', value: 'URL' },
    prefix: { type: 'string', value: 'TEXT' },
    strict: { type: 'boolean' },
  },
  async (call) => {
    const { texts, terminal, values, paths } = call;
    const [url = getDefaultUrl(), ...others] = new Set(paths.concat(values.redis ?? []));
    if (others.length > 0) throw new Problem(texts.notOneFile('URL'));
    const address = readAddress(url);
    if (!address) throw new Problem(texts.noAddress(values.redis === undefined ? 'doctor' : '--redis'));
    const key = `${values.prefix ?? 'lockproof:'}doctor:${randomBytes(6).toString('hex')}`;
    terminal.sayFirst([
      [texts.server, address.shown],
      [texts.keys, texts.keysRemoved(key)],
    ]);
    const deployment = await Deployment.open(address);
    call.atEnd(deployment.close);
    const facts: NodeFact[] = [];
    for (const primary of await deployment.findPrimaries()) {
      const checked = checkPrimary(deployment, primary, key);
      // After Ctrl-C, lets the trial remove its keys.
      call.atEnd(() => checked);
      facts.push(...(await checked).map((fact) => ({ ...fact, node: primary.address.shown })));
    }
    const problems = facts.filter(({ level }) => level === 'problem').length;
    const unchecked = facts.filter(isUnchecked);
    // A least-privilege ACL always hides the settings, so that alone fails only a strict run.
    const isInconclusive = unchecked.some(
      ({ consequence }) => values.strict === true || consequence !== 'hidden',
    );
    if (terminal.json) {
      terminal.result({
        redis: address.shown,
        problems,
        complete: unchecked.length === 0,
        facts: facts.map((fact) => toJson(fact, texts)),
      });
    } else {
      printFacts(call, facts, deployment.mode !== 'standalone');
      const { doctor } = texts;
      const names = [...new Set(unchecked.map(({ name }) => doctor.names[name]))];
      if (names.length > 0) terminal.say(terminal.styled('yellow', doctor.unchecked(names)));
      if (problems > 0) terminal.say(terminal.styled('red', doctor.problems(problems)));
      else if (names.length === 0) terminal.say(terminal.styled('green', doctor.fine));
      else if (!isInconclusive) terminal.say(doctor.scriptsWork);
    }
    if (problems > 0) return EXIT.found;
    return isInconclusive ? EXIT.failed : EXIT.fine;
  },
);

async function checkPrimary(deployment: Deployment, primary: Primary, key: string): Promise<Fact[]> {
  try {
    const connection = await deployment.connect(primary.address);
    return runChecks(await examine(connection, findShardKey(key, primary), deployment.mode === 'cluster'));
  } catch (error) {
    if (!(error instanceof NoConnectionError || error instanceof ReplyError)) throw error;
    return [{ name: 'connection', level: 'note', value: error.message, consequence: 'unreachable' }];
  }
}

const explain = ({ consequence, ttlMs = 0 }: Fact, { doctor }: Texts): string =>
  consequence === 'minimumTtl' ? doctor.minimumTtl(ttlMs) : doctor.consequences[consequence];

function toJson(fact: NodeFact, texts: Texts): object {
  const { name, level, value, ttlMs, node } = fact;
  return { name, level, value, follows: explain(fact, texts), ttlMs, node, checked: !isUnchecked(fact) };
}

const MARKS = { fine: ['green', '✓'], note: ['yellow', '!'], problem: ['red', '✗'] } as const;

/** Nodes with the same result share one explanation. */
function printFacts({ terminal, texts }: Output, facts: readonly NodeFact[], showsNodes: boolean): void {
  for (const [name, label] of Object.entries(texts.doctor.names)) {
    const named = facts.filter((fact) => fact.name === name);
    for (const explanation of new Set(named.map((fact) => explain(fact, texts)))) {
      for (const { level, value, node } of named.filter((fact) => explain(fact, texts) === explanation)) {
        const [color, mark] = MARKS[level];
        const suffix = showsNodes ? `  ${terminal.styled('dim', node)}` : '';
        terminal.say(`${terminal.styled(color, mark)} ${terminal.styled('bold', label)}  ${value}${suffix}`);
      }
      terminal.say(`${wrapped(explanation, '    ', terminal.width)}\n`);
    }
  }
}
