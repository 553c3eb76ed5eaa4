/** `lockproof prove`: the timelines against the user's own lock functions. */
import { subscribe } from 'node:diagnostics_channel';
import { resolve } from 'node:path';
import { checkTtl } from '../../arguments.ts';
import { LOST_CHANNEL } from '../../losses.ts';
import { proveLock, type TimelineProof } from '../../testing/prove.ts';
import { lateReleaseTimeline, timelines, type Timeline } from '../../testing/timelines.ts';
import { ARG, readArgs } from '../args.ts';
import { defineCommand } from '../command.ts';
import { EXIT, Problem, tryOrNull } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { connectClient } from './client.ts';
import { findLock, takesClient } from './functions.ts';
import { loadModule } from './load-module.ts';
import { calibrate } from './calibrate.ts';
import { findUnproven, toJson, printSummary, printProof, printHeader } from './print.ts';
import { openTarget, type Target } from './target.ts';

/** A key with a longer TTL is expired early instead of waited for. */
const MAX_PAUSE_MS = 2_500;

export const command = defineCommand(
  {
    redis: { type: 'string', value: 'URL' },
    memory: { type: 'boolean' },
    ttl: { type: 'string', value: 'MS' },
    only: { type: 'string', value: 'NAME' },
    arg: ARG,
  },
  async (call) => {
    const { texts, terminal, values, paths } = call;
    const [module] = paths;
    if (module === undefined || paths.length > 1) throw new Problem(texts.notOneFile('MODULE'));
    const chosen = selectTimelines(values.only, texts);
    const ttlMs = tryOrNull(() => checkTtl(Number(values.ttl ?? 500)));
    if (ttlMs === null) throw new Problem(texts.prove.wrongTtl);
    const args = readArgs(values.arg, texts);
    const target = await openTarget(call, values);
    const { keys: observer, memory, server, gate, prefix } = target;

    exportAddress(target);
    const uncaught = collectUncaught();
    const found = findLock(await loadModule(module, texts), new Set(Object.keys(args)), texts);
    if (memory && !takesClient(found)) throw new Problem(texts.prove.memoryNeedsClient);
    printHeader(call, module, found, target);
    const client =
      server && takesClient(found) ? await connectClient(resolve(module), server, texts) : memory?.client;
    const subject = await calibrate(found, { client, ttlMs, args }, target, `${prefix}first`, texts);
    const early = subject.ttlMs !== null && subject.ttlMs > MAX_PAUSE_MS;
    if (early) terminal.say(`${texts.prove.early(subject.ttlMs)}\n`);

    const options = {
      observer,
      gate,
      prefix,
      early,
      ttlMs: subject.ttlMs ?? ttlMs,
      redisKey: subject.redisKey,
      clock: memory?.clock,
    };
    const proofs: TimelineProof[] = [];
    for (const [index, timeline] of chosen.entries()) {
      terminal.progress(`${index + 1}/${chosen.length} ${texts.prove.title(timeline)}`);
      const report = await proveLock(subject.lock, { ...options, timelines: [timeline] });
      proofs.push(...report.timelines);
      for (const proof of report.timelines) printProof(call, proof);
    }
    const result = { module, redis: target.where, ttlMs: subject.ttlMs, proofs, uncaught };
    if (terminal.json) terminal.result(toJson(result, texts));
    else printSummary(call, result);
    if (proofs.some(({ verdict }) => verdict === 'broken')) return EXIT.found;
    return findUnproven(proofs).length > 0 ? EXIT.failed : EXIT.fine;
  },
);

function selectTimelines(name: string | undefined, { prove }: Texts): readonly Timeline[] {
  if (name === undefined) return timelines;
  const chosen = timelines.filter((timeline) => timeline.name === name);
  // A late release has two timelines: one checks its result, the other its effect on the next holder.
  if (name === 'late-release') chosen.push(lateReleaseTimeline);
  if (chosen.length > 0) return chosen;
  throw new Problem(prove.noTimeline(name, timelines.map((timeline) => timeline.name).join(', ')));
}

/** For modules that open their own connection. */
function exportAddress({ server }: Target): void {
  if (!server) return;
  const { url, host, port } = server;
  Object.assign(process.env, { REDIS_URL: url, REDIS_HOST: host, REDIS_PORT: String(port) });
}

/** Collects uncaught errors, such as those from a timer, which would crash a production process. */
function collectUncaught(): unknown[] {
  const uncaught: unknown[] = [];
  const collect = (error: unknown): void => void uncaught.push(error);
  process.on('uncaughtException', collect);
  process.on('unhandledRejection', collect);
  // The timelines lose locks on purpose; a subscriber suppresses the runtime's warning.
  subscribe(LOST_CHANNEL, () => undefined);
  return uncaught;
}
