/** A helper has one finding, however many locks it makes wrong. A baseline also needs those locks, or it would accept new ones. */
import { hasTrait, isTokenDefect, localSite, type Command } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock, TracedCommand } from '../../locks/index.ts';
import { activationOf } from '../../semantic/syntax/functions.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { locate, spanOf } from '../../semantic/sources.ts';
import { distinct, getOrInsert } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import { sparesFallback } from './fallback-users.ts';
import type { OpenFile } from '../interfaces.ts';
import { overlaps } from '../../support/spans.ts';
import type { Finding, HelperCall } from '../records/index.ts';
import { distinctByStack } from '../records/written.ts';

type Value = Command['args'][number];

/** @param patternOf the key pattern of a command */
export function describeHelperCalls(
  file: OpenFile,
  lock: FileLock,
  patternOf: (traced: TracedCommand) => string | null,
): HelperCall[] {
  if (lock.confidence === 'undecided') return [];
  const wrongTokens = lock.sightings.filter(({ defect }) => isTokenDefect(defect));
  const anchors = new Map<Node, Node>();
  const anchorOf = (site: Node, { effect }: TracedCommand): Node => {
    const request = activationOf(site);
    const acquire = effect.keyState?.acquire.callStack.find((call) => contains(request, call));
    return acquire ?? getOrInsert(anchors, request, () => site);
  };
  const calls = distinctByStack(lock.commands)
    .filter(({ effect }) => effect.kind !== 'read')
    .flatMap((traced) => {
      const { callStack } = traced.command;
      const keyPattern = patternOf(traced);
      const sites = listKeyPassers(file, traced, keyPattern);
      return (sites.length === 0 || sparesFallback(file, traced) ? [] : sites).flatMap(
        (site): HelperCall[] => {
          const location = locate(site);
          const reaches = callStack.slice(0, callStack.indexOf(site)).flatMap((call) => locate(call) ?? []);
          const hasWrongToken = wrongTokens.some(({ keyState }) => keyState.acquire.callStack.includes(site));
          const within = placeOf(site).names[0] ?? null;
          const anchor = spanOf(anchorOf(site, traced));
          return location ? [{ ...location, keyPattern, within, anchor, reaches, hasWrongToken }] : [];
        },
      );
    });
  return distinct(calls, ({ range, reaches, keyPattern }) => [range, reaches[0]?.range, keyPattern].join());
}

/** The call that leaves the file, and those of the file's own functions that are given the key or a literal part of it. */
function listKeyPassers(file: OpenFile, { command, effect }: TracedCommand, pattern: string | null): Node[] {
  const { ast } = file.facts().sourceCode;
  const isPartOfKey = (value: Value): boolean =>
    value.kind === 'constant' &&
    typeof value.value === 'string' &&
    !!value.value &&
    !!pattern?.includes(value.value);
  const withParts = (value: Value): Value[] =>
    value.kind === 'template' ? [value, ...value.parts.flatMap(withParts)] : [value];
  const fieldsOf = (value: Value): Value[] =>
    value.kind === 'object' ? [...value.properties.values()] : [value];
  const sites: Node[] = contains(ast, command.site) ? [] : [localSite(command)];
  for (let at = command.activation; at.caller; at = at.caller) {
    const { fn, site, args } = at;
    const isOwn = fn && site && contains(ast, fn) && command.callStack.includes(site);
    if (!isOwn || !contains(ast, site)) continue;
    const given = args.flatMap(fieldsOf).flatMap(withParts);
    if (given.some((value) => value.id === effect.key.id || isPartOfKey(value))) sites.push(site);
  }
  return sites;
}

/** The calls whose locks may get two holders through a finding. */
export const listHelperCallers = (
  finding: Pick<Finding, 'messageId' | 'path' | 'range'>,
  calls: readonly HelperCall[],
): HelperCall[] =>
  distinct(
    calls.filter(
      ({ reaches, hasWrongToken }) =>
        !hasTrait(finding.messageId, 'keepsExclusion') &&
        (hasWrongToken || !isTokenDefect(finding.messageId)) &&
        reaches.some((call) => overlaps(call, finding)),
    ),
    ({ path, range, keyPattern }) => [path, range, keyPattern].join(),
  );
