/**
 * Shows that a later request hands its owner to a command which then ignores it. Here `ownerId` has no other purpose, and `cancel` takes
 * it and the key from the same inputs as `reserve` takes those that it stores.
 *
 *     const lift = (slot, ownerId) => redis.del(keyOf(slot));
 *     app.post('/reserve', (req) => place(req.params.slot, req.user.id));
 *     app.post('/cancel', (req) => lift(req.params.slot, req.user.id));
 */
import { isOwnerName } from 'lockproof-engine';
import { lastName } from 'lockproof-engine/syntax';
import type { LockDescription } from '../../../project/description/lock.ts';
import {
  evaluateAt,
  holdsOnEveryPath,
  isAcquire,
  listAcquiring,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.ts';
import { isMeantToForce } from '../../../project/helpers/fallback-users.ts';
import { rootOf } from '../../../semantic/syntax/ast.ts';
import { inputOf } from '../../../semantic/syntax/inputs.ts';
import { textOf } from '../../../semantic/sources.ts';
import type { Part } from '../../../semantic/strings/evaluate.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';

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

/** Heuristic: a client sends its token back as `body.holdToken`, whereas `body.userId` may only fill the place of one. */
function isSentBack(site: Site, value: Node): boolean {
  const [part, another] = evaluateAt(site, value);
  return !!part && !another && 'hole' in part && !!originOfPart(part) && isOwnerName(lastName(part.node));
}

export function isGivenAsOwner(command: Site, value: Node, { all, search }: LockDescription): boolean {
  const [input, variable] = [inputOf(value), bindingOf(value)];
  if (!input || !variable || readsOf(variable).length > 0) return false;
  // What an owner check compares is the owner too.
  const known = all
    .filter((site) => isAcquire(site) || site.use.role === 'compareOwner' || site.use.isAtomic)
    .flatMap(withCallers)
    .flatMap((site) => (site.use.value && originAt(site, site.use.value)) ?? []);
  const sites = withCallers(command).filter(({ partners }) => partners.length === 0);
  // A run shows what the parameter is for. A handle that has the key then has its token too.
  const takesToken = withCallers(command).some((site) => search.record.bringsToken(site, input));
  const isHandle = input.option !== null && inputOf(command.use.key)?.index === input.index;
  const isHandedOut = listAcquiring(all).every(
    (site) => !!site.helper?.callers.length || search.record.handsOutToken(site),
  );
  const bringsOwner = (site: Site): boolean =>
    known.includes(originAt(site, value) ?? '') ||
    (takesToken && (isHandle || (isHandedOut && isSentBack(site, value))));
  return (
    sites.every(({ call, helper }) => !helper?.escape && !isMeantToForce(call)) &&
    holdsOnEveryPath(
      command,
      (site) => site.partners.length > 0 || (site.helper?.callers.length ? null : bringsOwner(site)),
    )
  );
}
