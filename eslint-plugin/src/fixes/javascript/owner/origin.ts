/**
 * Shows that a later request hands its owner to a command which then ignores it. Here `ownerId` has no other purpose, and `cancel` takes
 * it and the key from the same inputs as `reserve` takes those that it stores.
 *
 *     const lift = (slot, ownerId) => redis.del(keyOf(slot));
 *     app.post('/reserve', (req) => place(req.params.slot, req.user.id));
 *     app.post('/cancel', (req) => lift(req.params.slot, req.user.id));
 */
import { evaluateAt, isAcquire, withCallers, type Site } from '../../../project/description/sites/index.js';
import { isMeantToForce } from '../../../project/fallback-users.js';
import { rootOf } from '../../../semantic/ast.js';
import { asParameter } from '../../../semantic/functions.js';
import { inputOf } from '../../../semantic/inputs.js';
import { textOf } from '../../../semantic/sources.js';
import type { Part } from '../../../semantic/strings.js';
import { readsOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';

/** The input of its function that a part comes from, such as `0.user.id`. Null for any other value. */
function originOfPart(part: Part): string | null {
  if ('text' in part) return part.text;
  const root = rootOf(part.node);
  const input = inputOf(root);
  const fields = textOf(part.node).slice(textOf(root).length);
  return input && `‹${input.index}${input.option === null ? '' : `.${input.option}`}${fields}›`;
}

/** Where the function around a site gets the key and the value from. */
function originAt(site: Site, value: Node): string | null {
  const parts = [site.use.key, value].flatMap((operand) => evaluateAt(site, operand)).map(originOfPart);
  return parts.includes(null) ? null : parts.join('');
}

export function isGivenAsOwner(command: Site, value: Node, all: readonly Site[]): boolean {
  const parameter = asParameter(value);
  if (!parameter || readsOf(parameter.variable).length > 0) return false;
  // What an owner check compares is the owner too.
  const known = all
    .filter((site) => isAcquire(site) || site.use.role === 'compareOwner' || site.use.isAtomic)
    .flatMap(withCallers)
    .flatMap((site) => (site.use.value && originAt(site, site.use.value)) ?? []);
  const sites = withCallers(command).filter(({ partners }) => partners.length === 0);
  return (
    sites.every(({ call, helper }) => !helper?.escape && !isMeantToForce(call)) &&
    sites.every((site) => !!site.helper?.callers.length || known.includes(originAt(site, value) ?? ''))
  );
}
