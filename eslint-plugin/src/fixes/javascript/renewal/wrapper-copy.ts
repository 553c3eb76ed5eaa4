/** A generic `cache.setIfAbsent(key, value, ttl)` must go on setting keys that just expire, so the lock gets a copy that returns a lease. */
import { functionOf } from '../../../semantic/ast.js';
import { fileOf, nodesIn, textOf } from '../../../semantic/sources.js';
import { applyEdits, normalizeEdits } from '../../plan/apply.js';
import { decline } from '../../plan/draft.js';
import { TokenPlan } from '../lock/token.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { findHome, mayBeRemoved } from '../lock/wrapper-home.js';
import { withoutDeadCode } from '../text/dead-code.js';
import { append, insertAfter, insertIntoList, lines, replaceRange } from '../text/edits.js';
import { returnLease } from './acquire-helper.js';
import type { WriteCall } from './replies.js';
import type { LeaseSource } from './source.js';

const SUFFIX = 'AsLease';

export function copyWrapper(
  plan: TokenPlan,
  { call, command, wrappers }: JavaScriptUse,
  write: WriteCall,
): LeaseSource {
  const fn = functionOf(command.call);
  const home = fn && wrappers.length === 1 && findHome(fn, call);
  if (!home) decline('acquireTooDeep', call);
  const { whole } = home;
  const name = home.name.name + SUFFIX;
  const callee = home.source ? plan.names.import(call, name, home.source) : textOf(call.callee) + SUFFIX;
  const draft = Object.assign(new TokenPlan(), { names: plan.names });
  const source = returnLease(draft, command, fn, write, callee);
  const [start, end] = whole.range;
  const edits = [
    replaceRange(fn, [home.name.range[0], home.name.range[0] + home.name.name.length], name),
    ...withoutDeadCode(draft.edits.splice(0), draft.replaced.splice(0)),
  ].filter(({ path, range }) => path === fileOf(fn).path && start <= range[0] && range[1] <= end);
  const relative =
    normalizeEdits(edits.map(({ range, text }) => ({ range: [range[0] - start, range[1] - start], text }))) ??
    decline('acquireTooDeep', call);
  const copy = lines(
    mayBeRemoved(home)
      ? '/** Returns a lease that renews until it is released. */'
      : `/** Like \`${home.name.name}\`, but returns a lease that renews until it is released. */`,
    applyEdits(textOf(whole), relative),
  );
  if (!nodesIn(whole.parent ?? whole).some((node) => node.type === 'Identifier' && node.name === name))
    plan.edits.push(
      whole.type === 'Property' ? append(whole, lines(',', copy)) : insertAfter(whole, lines('', copy)),
      ...home.listings.map((item) => insertIntoList([item], 1, name)),
    );
  return {
    listDropped: source.listDropped,
    bind(...args) {
      const holder = source.bind(...args);
      plan.edits.push(...draft.edits);
      plan.replaced.push(...draft.replaced);
      return holder;
    },
  };
}
