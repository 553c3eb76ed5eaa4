/** Finds the tests that may notice a fix, although none of their assertions can be tied to the changed call. */
import { compareKeys } from 'lockproof-engine';
import { isClientPackage } from 'lockproof-engine/clients';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { IMPORTS } from '../../../semantic/reach.ts';
import { libraryOf } from '../../../semantic/redis/clients.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import {
  fileOf,
  limitSearch,
  projectOf,
  textOf,
  type SourceFile,
  type Sources,
} from '../../../semantic/sources.ts';
import { evaluateKey, keyPatternOf } from '../../../semantic/strings/evaluate.ts';
import { calledOn, calleeName, isCallOf, stringValue, unwrap } from '../../../semantic/syntax/ast.ts';
import { parametersOf } from '../../../semantic/syntax/functions.ts';
import { addTo, closureOf } from '../../../support/groups.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { jsonAt } from '../../../workspace/json.ts';
import { stored } from '../../../workspace/stored.ts';
import { defineFact } from '../../../workspace/text-facts.ts';
import { pointAt } from '../../key-search/mentions.ts';
import { keyAt } from '../sites/same-key.ts';
import type { Site } from '../sites/index.ts';
import { expectsOtherConstant } from '../tests/expectations.ts';
import { callsIn, CLIENT_WORD } from '../tests/frameworks.ts';
import { mayRun } from '../tests/runs.ts';
import { membersNamed, rootCallOf, stubNamesOf } from '../tests/stubs.ts';
import { openSuite, type Suite } from '../tests/suite.ts';
import {
  followImports,
  hasTests,
  indexTests,
  listRunnerConfigs,
  withImporters,
} from '../tests/test-files.ts';
import { takesAnyCount } from './dependents.ts';
import type { Objection } from './objection.ts';

const ALIAS_SETTING = /\balias\b|moduleNameMapper/;
/** A name and its replacement, in an `alias` or a `moduleNameMapper`. */
const ALIAS = /(?<![\w@/.-])\^?([\w@/.-]+?)\$?['"/]?\s*(?::|,\s*replacement:)(?=([^\n,]*))/g;

/** The aliases by which a test runner puts something in the place of a client's package. Only `ioredis-mock` is known to run Lua. */
export function listAliasesOfClient({ path, project }: SourceFile): Span[] {
  const aliases = listRunnerConfigs(project, path).flatMap((config) => {
    const isManifest = config.endsWith('package.json');
    // A plan that reads a manifest's text is outdated by each new version of the package.
    if (isManifest && !ALIAS_SETTING.test(JSON.stringify(jsonAt(config)?.json.jest ?? {}))) return [];
    const text = project.files.readText(config) ?? '';
    const start = text.search(ALIAS_SETTING);
    // The dependencies of a manifest name the client too.
    const end = isManifest ? text.indexOf('}', start) : text.length;
    return [...(start < 0 ? '' : text.slice(start, end)).matchAll(ALIAS)]
      .filter(
        ([, name = '', target = '']) => isClientPackage(name) && !/ioredis-mock|node_modules/.test(target),
      )
      .flatMap(({ index }) => pointAt(config, start + index));
  });
  // Asked last, or a project's first test would outdate every plan.
  return aliases.length > 0 && hasTests(project) ? aliases : [];
}

/** The methods of a client that are known to show no string's value. */
const SHOWS_NO_VALUE =
  '(?:p?set(?:ex|nx)?|mset|del|unlink|exists|p?ttl|p?expire(?:at)?|persist|type|keys|scan\\w*|flush\\w+|select|ping|connect|disconnect|quit|close|destroy|duplicate|on|once|off|publish|(?:un)?subscribe|(?:incr|decr)\\w*|[hlxz]\\w+|[rs](?:push|pop|add|rem|card|members|ismember))';
const IS_BLIND = new RegExp(`^${SHOWS_NO_VALUE}$`, 'i');
const MAY_READ = new RegExp(
  `\\.(?:m?get|getBuffer)\\(|(?:redis|valkey|kv|client)\\w*\\.(?!${SHOWS_NO_VALUE}\\()\\w+\\(`,
  'i',
);

const READS_STORE = defineFact(
  'reads a store',
  (text: string) => CLIENT_WORD.test(text) && MAY_READ.test(text),
);

/** The tests that import a file, directly or not, and have a word in their own code or in a helper. */
const listEntries = stored('entries with word', (project: Sources, target: string, word: string) => {
  const tests = indexTests(project);
  if (tests.entries.size === 0) return [];
  const found = word ? project.filesContaining(word) : project.filesContaining('', READS_STORE);
  const entries = withImporters(
    tests,
    found.filter((path) => tests.all.has(path)),
  ).filter((path) => tests.entries.has(path));
  const importers = new Map<string, string[]>();
  for (const path of followImports(project, entries, () => true))
    for (const imported of project.importsOf(path)) addTo(importers, imported, path);
  const related = new Set(closureOf([target], (path) => importers.get(path) ?? []));
  return entries.filter((path) => related.has(path));
});

/** @param word empty for the tests that read from Redis */
const openSuites = (call: Node, word: string): Suite[] =>
  limitSearch(listEntries(projectOf(call), fileOf(call).path, word)).map((entry) => openSuite(call, entry));

/** The commands by which a test that may run an acquire may see its value, and not only whether there is one. */
export const listReadsByTests = (acquire: Site): Objection[] =>
  openSuites(acquire.call, '').flatMap((suite) => {
    const own = { pattern: keyPatternOf(keyAt(acquire)) };
    const mayBeKey = (key: Node): boolean => compareKeys(own, evaluateKey(key)).value !== 'different';
    return suite.programs
      .flatMap(callsIn)
      .filter((call) => isReadOfClient(call) && call.arguments.some(mayBeKey))
      .filter((call) => !holdsForAnyToken(call, acquire) && mayRun(suite, acquire.call, call))
      .map((at) => ({ at }));
  });

/** Any command of an identified client may show a value, unless it is known not to. Of a client by its name alone, only a GET counts. */
function isReadOfClient(call: CallExpression): boolean {
  const receiver = calledOn(call);
  if (!receiver) return false;
  if (!isCallOf(call, ['get', 'getBuffer', 'mget', 'mGet'])) {
    // A raw command has its name in front, as in `call('DEL', key)`.
    const [first] = call.arguments.flatMap((one) => (one.type === 'ArrayExpression' ? one.elements : one));
    const names = [calleeName(call), first && stringValue(first)];
    return !names.some((name) => IS_BLIND.test(name ?? '')) && libraryOf(receiver, IMPORTS) !== null;
  }
  return (
    [receiver, resolve(receiver)].some(
      (one) => !isFunction(one) && /redis|valkey|kv|client/i.test(textOf(one).slice(0, 60)),
    ) &&
    // A double's own `get` reads for the application.
    !ancestorsOf(call).some((node) => 'key' in node && propertyName(node) === calleeName(call))
  );
}

const EXPECTS_PRESENCE =
  /\.toBe(?:Null|Truthy|Falsy|Defined|Undefined)\(|\(null\)|, null\)|\.(?:null|exist)\b/;

/** True if the test only expects that there is a value, or that it is another holder's. */
function holdsForAnyToken(read: Node, { use: { value } }: Site): boolean {
  const around = ancestorsOf(read);
  const user = around.find((node) => unwrap(node) !== read);
  const assertion =
    isCallOf(user, ['expect', 'equal', 'strictEqual']) &&
    around.find(({ type }) => type === 'ExpressionStatement');
  return (
    !!assertion &&
    (EXPECTS_PRESENCE.test(textOf(assertion)) || (!!value && expectsOtherConstant(read, value)))
  );
}

/** The stubs that would get the token from a call, and may keep or check their arguments in a way of their own. */
export const listRecordingStubs = ({ call }: Site): Objection[] =>
  stubNamesOf(call).flatMap((name) =>
    openSuites(call, name).flatMap((suite) =>
      membersNamed(suite, name)
        .filter(({ value }) => !!value && mayRecord(value, call.arguments.length) && mayRun(suite, call))
        .map((at) => ({ at, name })),
    ),
  );

/** False for a framework's stub, whose uses are known, and for a function that cannot see an argument at this position. */
function mayRecord(stub: Node, position: number): boolean {
  const node = resolve(stub);
  if (!isFunction(node)) {
    if (node.type !== 'CallExpression') return false;
    if (!isCallOf(rootCallOf(node), ['fn', 'spy', 'stub', 'mock'])) return true;
    return callsIn(node).some((call) =>
      call.arguments.some((one) => isFunction(one) && one.parent === call && mayRecord(one, position)),
    );
  }
  if (!takesAnyCount(node)) return parametersOf(node).length > position;
  // A hoisted factory forwards its calls to a stub, as in `(...args) => mockUnlock(...args)`.
  return (
    node.body.type !== 'CallExpression' ||
    !node.body.arguments.every(({ type }) => type === 'SpreadElement') ||
    mayRecord(node.body.callee, position)
  );
}
