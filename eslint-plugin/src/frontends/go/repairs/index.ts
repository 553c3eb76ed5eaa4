/** Repairs of locks in Go: the smallest edit that ends a defect. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Defect, Finding } from 'lockproof-engine';
import type { Reason } from '../../../fixes/by-hand.js';
import type { Edit, Repair } from '../../../fixes/repair.js';
import type { Lock } from '../../../locks/index.js';
import { DISK, type Neighbours } from '../../files.js';
import { callAt, put } from '../../repairs/places.js';
import { OF_TOKEN } from '../../repairs/titles.js';
import { argumentsOf, field } from '../../syntax.js';
import type { FixContext } from '../../traits.js';
import { createTree } from '../../tree.js';
import { resultsOf, indexFile } from '../file.js';
import { findModule, packagesFor } from '../module.js';
import { packageOf } from '../package.js';
import { hear } from './hearing.js';
import { heard, isDropped, statementAround } from './release.js';
import { clientIn, sentBy } from './sent.js';
import { lastingContext, newToken, repairWith, settingOf, tellOf, type Setting } from './shared.js';
import { clockBehind } from './token.js';
import { repairWhole } from './whole.js';

export function repairLock(
  root: Syntax,
  { text, path, lock, finding }: FixContext,
  others: Neighbours,
): Repair | Reason {
  const file = indexFile(root, createTree(text), packageOf(others), packagesFor(root, { path, files: DISK }));
  const setting = settingOf(root, file, others, findModule({ path, files: DISK }));
  const title = OF_TOKEN[finding.defect];
  const small = (SMALL[finding.defect] ?? (() => null))(lock, finding, setting);
  return small ?? (title ? repairWhole(lock, title, setting) : 'largerEdit');
}

type Small = (lock: Lock, finding: Finding, setting: Setting) => Repair | null;

/** A release is given a context that has not ended. */
const sentAnyway: Small = (_, { site }, setting) => {
  const sent = sentBy({ call: site }, setting.root, setting.file);
  const [context] = sent ? argumentsOf(sent.call) : [];
  if (!context) return null;
  return repairWith('openContext', [put(context, lastingContext(context.text, setting))], setting);
};

/** What was made of the time of day is made anew: all who compare it go on to do so. */
const madeAnew: Small = ({ acquire }, _, setting) => {
  const taking = acquire && sentBy(acquire, setting.root, setting.file);
  const [made, ...more] = taking?.args.flatMap((arg) => clockBehind(arg, setting.root)) ?? [];
  if (!made || more.length > 0) return null;
  return repairWith('ownToken', [put(made, newToken(setting))], setting);
};

/** A release that compares needs no more than somebody who hears its answer. */
const heardAlone: Small = (lock, { site }, setting) => {
  const { root, file, imports } = setting;
  const act = lock.releases.find(({ call }) => call === site);
  const byHelper = errorHeard(site, setting);
  if (byHelper) return repairWith('reportLoss', [byHelper], setting);
  const sent = act && sentBy(act, root, file);
  if (!sent) return null;
  const { call, client } = sent;
  const statement = statementAround(call);
  if (file.library === 'redsync' && statement && isDropped(call, statement)) {
    const test = `ok, err := ${call.text}; err != nil || !ok`;
    const text = heard(statement, test, tellOf(`${client.text}.Name()`, setting));
    return repairWith('reportLoss', [put(statement, text)], setting);
  }
  const known = clientIn(root);
  if (!known || !/^(?:eval(?:sha)?|run|do)$/.test(sent.name)) return null;
  const edit = hear({ call, text: call.text, known, tell: () => tellOf(act.key, setting) }, imports);
  return edit && repairWith('reportLoss', [edit], setting);
};

/** `defer release(ctx, lease)`, where that function of the file brings an error for a lost lock. */
function errorHeard(site: Finding['site'], setting: Setting): Edit | null {
  const { root } = setting;
  const call = callAt(root, site);
  const statement = call && statementAround(call);
  const name = call && field(call, 'function')?.text.split('.').at(-1);
  const [result, ...more] = root
    .descendantsOfType(['function_declaration', 'method_declaration'])
    .filter((fn) => field(fn, 'name')?.text === name)
    .flatMap(resultsOf);
  if (!statement || !isDropped(call, statement) || result?.type !== 'error' || more.length > 0) return null;
  const text = heard(statement, `err := ${call.text}; err != nil`, tellOf(null, setting));
  return put(statement, text);
}

const SMALL: Partial<Record<Defect, Small>> = {
  neverSent: sentAnyway,
  uncheckedRelease: heardAlone,
  weakToken: madeAnew,
};
