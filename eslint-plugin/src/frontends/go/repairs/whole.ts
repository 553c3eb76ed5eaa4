/** Repairs a lock as a whole: a token for each acquisition, and releases and renewals that compare it in Redis. */
import type { Reason } from '../../../fixes/by-hand.js';
import type { Edit, Repair } from '../../../fixes/repair.js';
import type { Act, Lock } from '../../../locks/index.js';
import { put } from '../../repairs/places.js';
import { argumentsOf, closest, field, childrenOf } from '../../syntax.js';
import { mayHaveEnded } from '../contexts.js';
import { hear } from './hearing.js';
import { answeringReleaser, extender, releaser } from './helpers.js';
import { placeOf, replaceRelease, withoutQuestion, type Place } from './release.js';
import { clientOf, sentBy, type Known, type Sent } from './sent.js';
import { lastingContext, newToken, repairWith, tellOf, type Setting } from './shared.js';
import { functionAround, isLeftUnread, tokenFor, type Token } from './token.js';

interface FixContext {
  readonly act: Act;
  readonly sent: Sent;
  readonly place: Place;
}

export function repairWhole(lock: Lock, title: Repair['title'], setting: Setting): Repair | Reason {
  const { root, file, others } = setting;
  const taking = lock.acquire && sentBy(lock.acquire, root, file);
  if (!taking) return 'callersToken';
  const known = clientOf(taking, root, file, others);
  if (!known) return 'otherClient';
  const [, value] = taking.args;
  if (!/^set(?:nx|args)?$/.test(taking.name) || !value) return 'otherCommand';
  const { isUnique } = lock.token;
  const reads = lock.reads.flatMap((act) => sentBy(act, root, file)?.call ?? []);
  // What compares a token that is right may stay as it is.
  const wrong = [
    ...lock.releases.filter(({ compares }) => !compares || !isUnique),
    ...lock.renewals.filter(({ compares }) => !compares),
  ];
  const found = wrong.flatMap((act): FixContext[] => {
    const sent = sentBy(act, root, file);
    return sent ? [{ act, sent, place: placeOf(sent.call, reads) }] : [];
  });
  if (found.length < wrong.length) return 'largerEdit';
  const token = tokenFor({
    taking: taking.call,
    value,
    isUnique,
    uses: found.map(({ sent }) => sent.call),
    isGone: ({ startIndex, endIndex }) =>
      found.some(({ place: { range } }) => range[0] <= startIndex && endIndex <= range[1]),
    maker: () => newToken(setting),
  });
  if (!token) return 'callersToken';
  const edits: Edit[] = [...token.edits];
  for (const one of found) {
    const edit = one.act.compares
      ? comparing(one, value.text, token, known, setting)
      : asking(one, token, known, setting);
    if (!edit)
      return /^(?:del|unlink)$/.test(one.sent.name) && one.sent.args.length > 1
        ? 'severalKeys'
        : 'largerEdit';
    edits.push(edit);
  }
  return repairWith(title, edits, setting) ?? 'largerEdit';
}

/** A call that compares the token instead of what was stored before; null where it compares something else. */
function comparing(
  { act, sent: { call, args }, place }: FixContext,
  stored: string,
  token: Token,
  known: Known,
  setting: Setting,
): Edit | null {
  const given = args.findLast(({ text }) => text === stored);
  const keys = args.find(({ type }) => type === 'composite_literal');
  const [key] = childrenOf(keys ? field(keys, 'body') : null);
  const asked = given ? token.of(key?.text) : null;
  if (!given || asked === null) return null;
  const [start, end] = [given.startIndex, given.endIndex].map((at) => at - call.startIndex);
  const text = call.text.slice(0, start) + asked + call.text.slice(end);
  const told = hear({ call, text, known, tell: () => tellOf(act.key, setting) }, setting.imports);
  return told ?? { range: place.range, text };
}

/** A call that asked nobody whose lock it is has Redis compare the token. */
function asking({ act, sent, place }: FixContext, token: Token, known: Known, setting: Setting): Edit | null {
  const { call, args } = sent;
  const { imports, helpers } = setting;
  const [key, ...more] = args;
  const isRenewal = /^p?expire$/.test(sent.name);
  if (!key || more.length !== (isRenewal ? 1 : 0) || (isRenewal && known.client.brings !== 'command'))
    return null;
  const given = [
    ...(known.client.hasContext ? [contextOf(sent, setting)] : []),
    known.through ?? sent.client.text,
    key.text,
    token.of(key.text) ?? '',
    ...more.map(({ text }) => text),
  ];
  const helper = isRenewal ? extender : releaser;
  const error = (): string => helpers.call(helper(known, imports), given);
  const edit = replaceRelease(call, error, () => tellOf(act.key, setting), known.through !== null);
  if (edit) return withoutQuestion(place, edit);
  if (isRenewal || known.client.brings !== 'command') return null;
  const text = helpers.call(answeringReleaser(known, imports), given);
  return withoutQuestion(place, put(call, text));
}

function contextOf({ call, context }: Sent, setting: Setting): string {
  if (context === null) return `${setting.imports.use('context')}.Background()`;
  // The request may be cancelled by the time that what is deferred runs.
  const mayEnd = closest(call, ['defer_statement']) !== null || mayHaveEnded(call);
  const [given] = argumentsOf(call);
  const isNeeded = given && isLeftUnread(given, functionAround(call));
  return mayEnd && !isNeeded && !context.startsWith('context.') ? lastingContext(context, setting) : context;
}
