/** Runs the scans that results have asked on the old and the new tree of a file, and compares the answers. */
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf } from 'lockproof-engine/syntax';
import { collect, type Read } from 'lockproof-engine/reads';
import { findScan } from 'lockproof-engine/scans';
import type { Lookup } from '../../../frontends/parse/observed.ts';
import { findAnnotation } from '../../../semantic/syntax/annotations.ts';
import type { Node } from '../../../support/types.ts';
import { attempt } from '../../../workspace/errors.ts';
import { flatten, pathOfInput } from '../../../workspace/inputs.ts';
import type { Version } from './align.ts';
import type { Shift } from './shift.ts';
import { getOrInsert } from '../../../support/groups.ts';

interface Scanned {
  readonly answer: unknown;
  readonly reads: readonly Read[];
}

/** The new version of one keystroke is the old one of the next. */
const scansOf = tracked<Version, Map<string, Scanned | null>>(() => new Map());

const idOf = ({ scan, root, argument }: Lookup): string => JSON.stringify([scan, root, argument]);

/** Returns a test for whether a lookup has the same answer in both versions. */
export function compareAnswers(
  path: string,
  before: Version,
  after: Version,
  shift: Shift,
): (lookup: Lookup) => boolean {
  const runs = new Map<string, readonly [unknown, unknown] | null>();
  const run = ({ scan, root, argument }: Lookup, { parts }: Version): Scanned | null => {
    const [node] = [...parts.containers].find(([, name]) => name === root) ?? [];
    const compute = findScan(scan);
    if (!node || !compute) return null;
    const reads = new Set<Read>();
    const answer = attempt(() => collect(reads, () => compute(node as never, argument, findAnnotation)));
    const isElsewhere = (read: Read): boolean => typeof read !== 'string' || pathOfInput(read) !== path;
    return answer instanceof Error ? null : { answer, reads: flatten(reads).filter(isElsewhere) };
  };
  const runBoth = (lookup: Lookup): readonly [unknown, unknown] | null => {
    const [old, fresh] = [before, after].map((version) =>
      getOrInsert(scansOf(version), idOf(lookup), () => run(lookup, version)),
    );
    const known = new Set(old?.reads);
    // The stored results would not notice a later change of an input that only the new code leads to.
    return old && fresh?.reads.every((read) => known.has(read)) ? [old.answer, fresh.answer] : null;
  };
  const isSameNode = (old: Node, fresh: Node): boolean => {
    if (old === fresh) return true;
    const range = old === before.program ? after.program.range : shift.range(old.range);
    return (
      old.type === fresh.type &&
      range?.[0] === fresh.range[0] &&
      range[1] === fresh.range[1] &&
      (ancestorsOf(old).at(-1) ?? old) === before.program
    );
  };
  const isSame = (old: unknown, fresh: unknown): boolean => {
    if (typeof old !== 'object' || typeof fresh !== 'object' || !old || !fresh) return Object.is(old, fresh);
    if (isNode(old) || isNode(fresh)) return isNode(old) && isNode(fresh) && isSameNode(old, fresh);
    const [olds, news] = [listContents(old), listContents(fresh)];
    return olds.length === news.length && olds.every((each, index) => isSame(each, news[index]));
  };
  return (lookup) => {
    const answers = getOrInsert(runs, idOf(lookup), () => runBoth(lookup))?.map((answer) =>
      lookup.key === null ? answer : valueAt(answer, lookup.key),
    );
    return !!answers && isSame(answers[0], answers[1]);
  };
}

const valueAt = (index: unknown, key: string): unknown =>
  index instanceof Map ? [index.has(key), index.get(key)] : (index as Set<unknown>).has(key);

const isNode = (value: object): value is Node => 'type' in value && 'range' in value && 'parent' in value;

const listContents = (value: object): unknown[] =>
  Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.entries(value).flat();
