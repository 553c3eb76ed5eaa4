/** A generic `cache.del(key)` must go on deleting any key, so the lock gets a copy of that function which compares the token. */
import { functionOf } from '../../../semantic/ast.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { applyEdits, normalizeEdits } from '../../plan/apply.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { fileOf, isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { asParameter } from '../../../semantic/functions.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import type { TSESTree } from '../../../support/types.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import {
  append,
  formatCall,
  insertAfter,
  insertIntoList,
  lines,
  replace,
  replaceRange,
} from '../text/edits.js';
import { mayBeList, suitsRuntime, type AtomicCall } from './atomic-call.js';
import { stringRef, type TokenPlan, type TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';
import { OWNER_SUFFIX } from '../../../project/key-search/keys.js';
import { findHome, mayBeRemoved } from './wrapper-home.js';

/** @param rewrite writes the edits that make the wrapper's own command atomic */
export function callAtomicTwin(
  plan: TokenPlan,
  use: JavaScriptUse,
  token: TokenRef,
  rewrite: (inner: JavaScriptUse, token: TokenRef, element: string | undefined) => DraftEdit[],
): AtomicCall {
  const { call, command, wrappers } = use;
  const fn = functionOf(command.call);
  const [last, [key]] = [fn?.params.at(-1), command.keys];
  if (!fn || !key || !last) decline('sentElsewhere', call);
  const isRest = last.type === 'RestElement' && isOnlySpreadInto(command, last);
  if (!isRest && (last.type !== 'Identifier' || last.optional)) decline('sentElsewhere', call);
  const sendsMore = fileOf(fn)
    .facts()
    .commands.some((other) => other !== command && contains(fn, other.call));
  // A second store, such as an in-memory fallback, would still delete unconditionally.
  const hasFallback = nodesIn(fn).some(
    (node) => node.type === 'MemberExpression' && propertyName(node) === 'delete',
  );
  if (
    wrappers.length > 1 ||
    command.value ||
    sendsMore ||
    hasFallback ||
    call.arguments.length !== fn.params.length ||
    call.arguments.some(({ type }) => type === 'SpreadElement')
  )
    decline('sentElsewhere', call);
  // The copy changes one key, where the original may take a list of them.
  const listType =
    asParameter(key) && !isRest && mayHaveType(key, 'object')
      ? bindingOf(key)?.identifiers[0]?.typeAnnotation
      : undefined;
  const takesList = isRest || !!listType || (!isTypeScript(fn) && !!asParameter(key) && mayBeList(key));
  if (takesList && !(isTypeScript(call) ? hasType(use.key, 'string') : suitsRuntime(use.key)))
    decline('severalKeys', call);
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
    const keyName = isRest ? plan.names.declare(fn, 'key') : textOf(key);
    const added = `, ${parameter}${type}`;
    const isBare = sourceOf(fn).getTokenAfter(last)?.value === '=>';
    const edits = [
      replaceRange(fn, [home.name.range[0], home.name.range[0] + home.name.name.length], name),
      isRest
        ? replace(last, keyName + type + added)
        : isBare
          ? replace(last, `(${textOf(last)}${added})`)
          : append(last, added),
      ...(listType ? [replace(listType.typeAnnotation, 'string')] : []),
      ...rewrite(inner, stringRef(parameter), takesList ? keyName : undefined),
    ];
    const [start] = home.whole.range;
    const relative =
      normalizeEdits(
        edits.map(({ range, text }) => ({ range: [range[0] - start, range[1] - start], text })),
      ) ?? decline('sentElsewhere', call);
    const copy = lines(
      mayBeRemoved(home)
        ? '/** Changes the key only while it still holds this token. */'
        : `/** Like \`${home.name.name}\`, but only while the key still holds this token. */`,
      applyEdits(textOf(home.whole), relative),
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

/** True for `(...keys) => client.del(...keys)`. */
function isOnlySpreadInto({ call }: RedisCommand, rest: TSESTree.RestElement): boolean {
  const variable = bindingOf(rest.argument);
  const [read, another] = variable ? readsOf(variable) : [];
  const [only, more] = call.arguments;
  return !!read && !another && !more && (only?.type === 'SpreadElement' ? only.argument : only) === read;
}
