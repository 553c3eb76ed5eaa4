/** A generic `cache.del(key)` must go on deleting any key, so the lock gets a copy of that function which compares the token. */
import { functionOf } from '../../../semantic/ast.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { fileOf, isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { formOf, isSkipped } from '../../../semantic/string-argument.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import {
  append,
  editText,
  formatCall,
  insertAfter,
  insertIntoList,
  lines,
  replace,
  replaceRange,
} from '../text/edits.js';
import { mayBeList, suitsRuntime, type AtomicCall } from './atomic-call.js';
import { keyParameterOf } from './generic-wrappers.js';
import { reduceToOneKey } from './one-key.js';
import { hasSameKey } from './route/same-key.js';
import { pairedSitesOf, type Site } from './route/sites.js';
import type { Node } from '../../../support/types.js';
import { stringRef, type TokenPlan, type TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';
import { findHome, mayBeRemoved } from './wrapper-home.js';

/** @param rewrite writes the edits that make the wrapper's own command atomic */
export function callAtomicTwin(
  plan: TokenPlan,
  use: JavaScriptUse,
  site: Site | undefined,
  token: TokenRef,
  rewrite: (inner: JavaScriptUse, token: TokenRef, element: string | undefined) => DraftEdit[],
): AtomicCall {
  const { call, command, wrappers } = use;
  const fn = functionOf(command.call);
  const [last, [key]] = [fn?.params.at(-1), command.keys];
  if (!fn || !key || !last) decline('sentElsewhere', call);
  const given = keyParameterOf(key);
  const isRest = !!given?.isRest;
  if (!isRest && (last.type !== 'Identifier' || last.optional)) decline('sentElsewhere', call);
  const others = fileOf(fn)
    .facts()
    .commands.filter((other) => other !== command && contains(fn, other.call));
  const sendsMore = others.some((other) => !given || !isSkipped(other.call, given));
  // A second store, such as an in-memory fallback, would still delete unconditionally.
  const hasFallback = nodesIn(fn).some(
    (node) => node.type === 'MemberExpression' && propertyName(node) === 'delete',
  );
  if (
    wrappers.length > 1 ||
    command.value ||
    sendsMore ||
    hasFallback ||
    nodesIn(fn).some((node) => node.type === 'Identifier' && node.name === 'arguments') ||
    call.arguments.length !== fn.params.length ||
    call.arguments.some(({ type }) => type === 'SpreadElement')
  )
    decline('sentElsewhere', call);
  // The copy changes one key, where the original may take a list of them.
  const [declared] = given?.variable.identifiers ?? [];
  const declaredType = isRest ? undefined : declared?.typeAnnotation;
  const takesList =
    !!given &&
    (others.length > 0 ||
      formOf(key, given) === 'list' ||
      (isTypeScript(fn) ? !!declaredType && mayHaveType(key, 'object') : mayBeList(key)));
  const dropsType = takesList && !!declaredType && !acceptsAnyString(declaredType.typeAnnotation);
  if (takesList && (dropsType || !passesOneKey(use, site))) decline('severalKeys', call);
  const home = findHome(fn, call) ?? decline('sentElsewhere', call);
  const name = home.name.name + OWNER_SUFFIX;
  const exists = nodesIn(home.whole.parent ?? home.whole).some(
    (node) => node.type === 'Identifier' && node.name === name,
  );
  if (!plan.twins.has(fn) && !exists) {
    plan.twins.add(fn);
    const parameter = plan.names.declare(fn, 'token');
    const inner = { ...use, call: command.call, key, wrappers: [], guard: null };
    const type = isTypeScript(fn) ? ': string' : '';
    const keyName = isRest ? plan.names.declare(fn, 'key') : (declared?.name ?? '');
    const added = `, ${parameter}${type}`;
    const isBare = sourceOf(fn).getTokenAfter(last)?.value === '=>';
    const rewritten = rewrite(inner, stringRef(parameter), takesList ? keyName : undefined);
    const edits = [
      replaceRange(fn, [home.name.range[0], home.name.range[0] + home.name.name.length], name),
      isRest
        ? replace(last, keyName + type + added)
        : isBare
          ? replace(last, `(${textOf(last)}${added})`)
          : append(last, added),
      ...(takesList && declaredType ? [replace(declaredType.typeAnnotation, 'string')] : []),
      ...(takesList ? reduceToOneKey(given, keyName, command.call, rewritten) : rewritten),
    ];
    const copy = lines(
      mayBeRemoved(home)
        ? '/** Changes the key only while it still holds this token. */'
        : `/** Like \`${home.name.name}\`, but only while the key still holds this token. */`,
      editText(home.whole, edits) ?? decline('sentElsewhere', call),
    );
    plan.edits.push(
      home.whole.type === 'Property'
        ? append(home.whole, lines(',', copy))
        : insertAfter(home.whole, lines('', copy)),
      ...home.listings.map((item) => insertIntoList([item], 1, name)),
    );
  }
  const callee = home.source
    ? plan.names.import(call, name, home.source)
    : textOf(call.callee) + OWNER_SUFFIX;
  const args = [
    ...call.arguments.map(textOf),
    token.isString || !isTypeScript(call) ? token.text : `String(${token.text})`,
  ];
  return {
    write: (at, before) => formatCall(at, before, callee, args),
    outcome: '',
    recordsLoss: true,
    precondition: token.isNullable ? token.text : null,
  };
}

/** The copy's key is a `string`. A narrower or generic type may be needed by the wrapper's other code. */
const acceptsAnyString = (type: Node): boolean =>
  type.type === 'TSUnionType' ? type.types.some(acceptsAnyString) : type.type === 'TSStringKeyword';

/** JavaScript declares no types, so there it is enough that each request passes the key of its acquire. */
const passesOneKey = ({ key }: JavaScriptUse, site: Site | undefined): boolean =>
  hasType(key, 'string') ||
  (!isTypeScript(key) &&
    suitsRuntime(key) &&
    (site ? pairedSitesOf(site) : []).every((one) =>
      one.partners.some((acquire) => hasSameKey(acquire, one)),
    ));
