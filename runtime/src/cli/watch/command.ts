/** `lockproof watch`: finds lock accidents in a running system, whatever its language. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineCommand, type Output } from '../command.ts';
import { EXIT, Problem, tryOrNull, writeOutput } from '../shared.ts';
import { getDefaultUrl, readAddress } from '../redis/address.ts';
import { Deployment } from '../redis/deployment.ts';
import { compileGlob } from '../redis/key-pattern.ts';
import { ReplyError } from '../redis/resp.ts';
import type { Texts } from '../texts.ts';
import type { Finding } from './finding.ts';
import { Findings } from './findings.ts';
import { toHtml } from './html.ts';
import { printFinding, printSummary, toJson, type WatchResult } from './print.ts';
import { Watch } from './stream.ts';

const MAX_SECONDS = 24 * 3_600;

export const command = defineCommand(
  {
    for: { type: 'string', value: 'SECONDS' },
    keys: { type: 'string', value: 'PATTERN', multiple: true },
    html: { type: 'string', value: 'FILE' },
  },
  async (call) => {
    const { texts, terminal, paths, values } = call;
    if (paths.length > 1) throw new Problem(texts.notOneFile('URL'));
    const address = readAddress(paths[0] ?? getDefaultUrl());
    if (!address) throw new Problem(texts.noAddress('watch'));
    const seconds = Number(values.for ?? 60);
    if (!(seconds > 0 && seconds <= MAX_SECONDS)) throw new Problem(texts.watch.invalidDuration);
    const globs = new Map((values.keys ?? []).map((glob) => [parseGlob(glob, texts), glob]));
    const scope = texts.watch.scope(values.keys ?? [], address.db);
    terminal.sayFirst([
      [texts.server, address.shown],
      [texts.keys, scope],
      [texts.reads, texts.watch.reads(seconds)],
      [texts.writes, values.html ?? texts.nothing],
    ]);
    const findings = new Findings();
    const onFinding = (finding: Finding): void => {
      if (findings.add(finding)) printFinding(call, finding);
    };
    const session = new Watch(await Deployment.open(address), onFinding, [...globs.keys()]);
    call.atEnd(session.close);
    const stopped = call.untilStopped();
    await session.start().catch((error: unknown) => {
      const isDenied = error instanceof ReplyError && /monitor/i.test(error.message);
      throw isDenied ? new Problem(texts.watch.monitorDenied(error.message)) : error;
    });
    const startedAt = new Date();
    await showProgressUntil(
      call,
      session,
      Promise.race([sleep(seconds * 1_000, null, { ref: false }), stopped, session.interrupted]),
    );
    await session.finish();
    const result: WatchResult = {
      redis: address.shown,
      scope,
      startedAt,
      durationMs: Date.now() - startedAt.getTime(),
      commands: session.commands,
      findings,
      locks: session.reporter.measures.all,
      undecided: session.reporter.measures.undecided,
      gaps: describeGaps(session, globs, texts),
    };
    for (const gap of result.gaps) terminal.aside(gap);
    if (terminal.json) terminal.result(toJson(result, texts));
    else printSummary(call, result);
    // Last, so that an unwritable path does not lose the result.
    if (values.html !== undefined)
      await writeOutput(values.html, toHtml(result, values.keys ?? [], texts), call);
    if (findings.total > 0) return EXIT.found;
    return result.gaps.length > 0 ? EXIT.failed : EXIT.fine;
  },
);

function parseGlob(glob: string, texts: Texts): RegExp {
  const pattern = tryOrNull(() => compileGlob(glob));
  if (!pattern) throw new Problem(texts.watch.invalidPattern(glob));
  return pattern;
}

async function showProgressUntil(
  { terminal, texts }: Output,
  session: Watch,
  end: Promise<unknown>,
): Promise<void> {
  const startMs = performance.now();
  const timer = setInterval(() => {
    const [busiest] = session.reporter.measures.all;
    const elapsed = texts.watch.progress(Math.round((performance.now() - startMs) / 1_000), session.commands);
    terminal.progress(busiest ? `${elapsed}  ${texts.watch.busiest(busiest)}` : elapsed);
  }, 1_000);
  await end;
  clearInterval(timer);
}

function describeGaps(
  { interruption, droppedLocks, unmatchedKeys, reporter }: Watch,
  globs: ReadonlyMap<RegExp, string>,
  { watch: texts }: Texts,
): string[] {
  const sawNoAcquire = reporter.measures.entries.length === 0;
  const gaps = [...globs]
    .filter(([pattern]) => sawNoAcquire || unmatchedKeys.has(pattern))
    .map(([, glob]) => texts.unmatched(glob));
  if (droppedLocks > 0) gaps.push(texts.dropped(droppedLocks));
  if (interruption)
    gaps.push(
      texts.endedEarly(
        typeof interruption === 'string' ? texts.interruptions[interruption] : interruption.message,
      ),
    );
  return gaps;
}
