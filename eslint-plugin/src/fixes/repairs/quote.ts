/** Collects the places that the repair of a finding changes, while its file's traces are at hand. */
import { catchAround, type Trace } from 'lockproof-engine';
import {
  dialectOf,
  libraryOfSpelling,
  packagesOf,
  PLATFORMS_WITHOUT_SCRIPTS,
  returnsPromises,
  type ClientLibrary,
} from 'lockproof-engine/clients';
import { contains, endsWithThrow, protectedBlockOf } from 'lockproof-engine/syntax';
import type { FileLock, TracedCommand } from '../../locks/index.ts';
import { isFallback } from '../../project/verdict/helper-defects.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import type { CodeStyle, WrittenFinding } from '../../project/records/index.ts';
import { describeWritten } from '../../project/records/written.ts';
import { clientOf } from '../../semantic/redis/clients.ts';
import { findFile, importsReach, locate } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { dependsOn, installedMajor } from '../../workspace/packages.ts';
import type { FixRequest } from '../request.ts';

interface Reported extends Pick<FixRequest, 'cause' | 'finding' | 'node'> {
  readonly lock: FileLock | null;
}

export function quoteFinding(file: OpenFile, reported: Reported): WrittenFinding {
  const { node, lock, finding, cause } = reported;
  const traced = findCommand(file, reported);
  const site = traced?.command.site;
  const acquire = finding?.details?.acquire ?? lock?.acquire?.call;
  const release = finding?.details?.release ?? lock?.releases[0]?.call;
  return {
    command: traced ? describeWritten(traced) : null,
    isFallback: !file.language && isFallback(cause ?? node),
    acquire: acquire ? locate(acquire) : null,
    release: release ? locate(release) : null,
    style: describeStyle(file, lock, site),
  };
}

/** The handler that catches the error by which an acquire is refused, and lets the request go on. */
export function findSwallowingHandler({ finding }: Pick<Reported, 'finding'>): Node | undefined {
  const trace = finding?.defect === 'uncheckedAcquire' ? finding.faultTrace : null;
  const refused = finding && trace?.commands[finding.keyState.acquire.number];
  if (!trace || !refused) return undefined;
  const handler = refused.callStack
    .flatMap((call) => catchAround(call) ?? [])
    .find((one) => !endsWithThrow(one.type === 'CatchClause' ? one.body : one));
  const guarded = handler && protectedBlockOf(handler);
  if (!guarded) return undefined;
  // An empty handler leaves no event, so the error itself has to show that it has run.
  const showsHandler = ({ kind, site }: Trace['events'][number]): boolean =>
    contains(handler, site) || (kind === 'throw' && contains(guarded, site));
  const isRejected = refused.library !== null && !refused.reply;
  return isRejected || trace.events.slice(refused.eventIndex).some(showsHandler) ? handler : undefined;
}

/** A token's finding may be at a part of its acquire. A call may also send commands on other keys, so the lock's come first. */
function findCommand(file: OpenFile, { node, lock, finding, cause }: Reported): TracedCommand | undefined {
  const isSent = (traced: TracedCommand): boolean => {
    const { callStack, site } = traced.command;
    const isBelow = callStack.includes(node) || (findFile(site) === findFile(node) && contains(site, node));
    return isBelow && (!cause || callStack.includes(cause)) && traced.effect.kind !== 'read';
  };
  const sent = lock?.commands.filter(isSent) ?? [];
  // A command in the callback of another lies within that call too.
  const direct = sent.filter(({ command }) => command.callStack.includes(node));
  const own = direct.length > 0 ? direct : sent;
  // One call may send a right script, and a wrong DEL only in the run in which that fails.
  return (
    own.find(({ trace }) => trace === finding?.faultTrace) ?? own[0] ?? file.locks().commands.find(isSent)
  );
}

/** The clients of Go and Java that send a script in a way of their own, by a part of their import. */
const OTHER_CLIENTS = [
  ['redigo', '/redigo/'],
  ['spring', 'org.springframework.data.redis'],
  ['lettuce', 'io.lettuce'],
  ['jedis', 'redis.clients'],
] as const;

/** A project's dependencies stand in for a client that could not be traced. */
const COMMON_CLIENTS: readonly ClientLibrary[] = ['ioredis', 'node-redis', 'upstash'];

/** The style of Go, Java, Python and Lua, to which most of its fields do not apply. */
export const FOREIGN_STYLE: CodeStyle = {
  library: null,
  isClient: true,
  hasPromises: true,
  hasScripts: true,
};

function describeStyle(file: OpenFile, lock: FileLock | null, site: Node | undefined): CodeStyle {
  const { path, sourceCode } = file;
  if (file.language) {
    const [library = null] = OTHER_CLIENTS.find(([, name]) => sourceCode.text.includes(name)) ?? [];
    return { ...FOREIGN_STYLE, library };
  }
  const named = site?.type === 'CallExpression' ? file.locks().libraryAt(site) : null;
  const traced = dialectOf(named).script ? named : null;
  const hasScripts = !!traced || !PLATFORMS_WITHOUT_SCRIPTS.some((name) => dependsOn(path, name));
  const installed = COMMON_CLIENTS.filter((one) => packagesOf(one).some((name) => dependsOn(path, name)));
  const spelled = libraryOfSpelling(lock?.acquire?.command?.options.spelling ?? 'none');
  const hasPromises = (one: ClientLibrary | null): boolean =>
    returnsPromises(one, installedMajor(path, 'redis'));
  // A node-redis without promises spells SET as ioredis does.
  const fitting = installed.filter((one) => (hasPromises(one) ? one : 'ioredis') === spelled);
  const possible = traced ? [traced] : ([fitting, installed].find(({ length }) => length > 0) ?? [spelled]);
  const isAlike = possible.every((one) => one === 'ioredis' || !hasPromises(one));
  const receiver = site && file.facts().commandOf.get(site)?.receiver;
  return {
    library: possible.length === 1 || isAlike ? (possible[0] ?? null) : null,
    isClient:
      !hasScripts ||
      (!!possible[0] && !(receiver && clientOf(receiver, importsReach(receiver)) === 'adapter')),
    hasPromises: possible.every(hasPromises),
    hasScripts,
  };
}
