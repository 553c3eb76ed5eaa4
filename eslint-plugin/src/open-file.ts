/** The files that rules may speak about: decided on, read and judged once for all rules. */
import type { Rule } from 'eslint';
import type { Host } from 'lockproof-engine';
import { parseAll, reparse } from './fixes/reparse.js';
import { testerOf, type FixVerifier } from './fixes/trial.js';
import { findLocks, type Locks } from './locks/index.js';
import { takersOf } from './locks/takers.js';
import { namesIn, mayContainLock } from './prefilter.js';
import { lazy } from './once.js';
import { elsewhereFor, isTestFile, readSettings, type LockproofSettings } from './settings.js';
import { JAVASCRIPT, type Language, type Traits } from './frontends/traits.js';
import { majorsFor } from './project/index.js';
import { moduleReader } from './project/modules.js';
import { parserOf } from './project/parser.js';
import { readFile, type FileFacts } from './syntax/file.js';
import type { Calls, SourceCode } from './types.js';

export interface OpenFile {
  settings: LockproofSettings;
  /** Null for JavaScript. */
  language: Language | null;
  /** Has the linter's own walk over the tree find the calls: for the first rule that asks, the others need none. */
  listeners: () => Rule.RuleListener;
  /** To be asked for at the end of that walk, both. */
  facts: () => FileFacts;
  locks: () => Locks;
  /** Runs the file as a repair would leave it; null where the linter shows no parser, as oxlint does. */
  tester: () => FixVerifier | null;
}

interface Decision {
  sourceCode: unknown;
  given: unknown;
  filename: string;
  file: OpenFile | null;
}

/** One is enough: a linter runs all rules on a file before it opens the next. */
let last: Decision | null = null;

/** Null for a file in which no rule has anything to say: most of them. */
export function openFile(context: Rule.RuleContext): OpenFile | null {
  const { sourceCode, settings: given, filename } = context;
  if (last?.sourceCode === sourceCode && last.given === given && last.filename === filename) return last.file;
  const settings = readSettings(given);
  const matters =
    // Other languages (JSON, CSS) come without scopes.
    (sourceCode.scopeManager as unknown) &&
    mayContainLock(sourceCode.text, namesIn(settings)) &&
    (settings.tests || !isTestFile(filename, context.cwd));
  const file = matters ? readerOf(sourceCode as unknown as SourceCode, settings, context) : null;
  last = { sourceCode, given, filename, file };
  return file;
}

/** The file that was linted last; null where no rule had anything to say. */
export const lastFile = (sourceCode: object): OpenFile | null =>
  last?.sourceCode === sourceCode ? last.file : null;

/** What the parser of another language says of that. */
const traitsOf = ({ parserServices }: Rule.RuleContext['sourceCode']): Traits =>
  (parserServices as { lockproof?: Traits }).lockproof ?? JAVASCRIPT;

function hostOf(
  context: Rule.RuleContext,
  settings: LockproofSettings,
  parser: ReturnType<typeof parserOf>,
): Host {
  const reader = settings.imports ? parser : null;
  return {
    path: context.filename,
    resolve: reader ? moduleReader(reader.parser, reader.parse) : () => null,
    names: settings,
    crossFile: elsewhereFor(context.filename, settings),
    throws: traitsOf(context.sourceCode).throws,
    majors: traitsOf(context.sourceCode).language ? {} : majorsFor(context.filename),
  };
}

/** A file that gives back the lock of another one is judged again, with that in mind. */
function judgeFile(facts: FileFacts, alone: Host, settings: LockproofSettings): { locks: Locks; host: Host } {
  const locks = findLocks(facts, alone);
  const isTold = alone.path in settings.elsewhere;
  const taken = settings.imports && !isTold ? takersOf(locks, facts.sourceCode, alone) : null;
  if (!taken?.size) return { locks, host: alone };
  const host = { ...alone, crossFile: { taken, released: new Map() } };
  return { locks: findLocks(facts, host), host };
}

function readerOf(sourceCode: SourceCode, settings: LockproofSettings, context: Rule.RuleContext): OpenFile {
  const parser = lazy(() => parserOf(context));
  const calls: Calls = [];
  const add = (node: unknown): void => {
    calls.push(node as Calls[number]);
  };
  let listening = false;
  const facts = lazy(() => readFile(sourceCode, calls, settings));
  const judged = lazy(() => judgeFile(facts(), hostOf(context, settings, parser()), settings));
  const locks = (): Locks => judged().locks;
  const host = (): Host => judged().host;
  const tester = lazy(() => {
    const parse = parser()?.parse;
    const again = traitsOf(context.sourceCode).language ? parseAll : reparse;
    // Without the runtime, no suggestion knows how to stop the work when a renewal fails.
    const leaves = traitsOf(context.sourceCode).language ? (['droppedRenewal'] as const) : [];
    return parse
      ? testerOf(
          () => locks().verdict,
          host,
          (edits) => again(sourceCode, edits, (text) => parse(text, context.filename)),
          leaves,
        )
      : null;
  });
  return {
    settings,
    language: traitsOf(context.sourceCode).language,
    listeners() {
      if (listening) return {};
      listening = true;
      return { CallExpression: add, NewExpression: add };
    },
    facts,
    locks,
    tester,
  };
}
