/** The planner's emitter for languages that are parsed by tree-sitter. A `Dialect` supplies the syntax. */
import type { Defect } from 'lockproof-engine';
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt } from '../../frontends/syntax.ts';
import { weighUses } from '../draft/concerns.ts';
import {
  catchObstacle,
  Obstacle,
  tag,
  type Candidate,
  type Caveat,
  type PreviewDraft,
} from '../draft/index.ts';
import type { Edit } from '../result.ts';
import type { Title } from '../texts/titles.ts';
import { carryExisting, carryInVariable, type CarrierStrategy } from './carriers.ts';
import { removeDeadVariables } from './dead-code.ts';
import { hasDefect, obstacleAt, spanOf, type Dialect, type Writer } from './dialect.ts';
import { replace } from './edits.ts';
import { carryInField } from './field-carrier.ts';
import { mergeOwnerCheck } from './merge-check.ts';
import { isPure } from './nodes.ts';
import { carryInParameter } from './parameter-carrier.ts';
import { listTestCaveats } from './tests.ts';
import { readLock, type LockSyntax, type OwnerAction } from './uses.ts';
import { findScriptToken, isAnonymous, isSameValue, withoutEncoding } from './values.ts';

/** How a new token gets from the acquire to each release and renewal, least invasive first. */
const NEW_CARRIERS = [carryInVariable, carryInField, carryInParameter];

const TOKEN_DEFECTS = ['businessValue', 'fixedValue', 'sharedToken', 'weakToken'] as const;

/** The defects that rewriting the whole lock removes. */
const TITLES: Partial<Record<Defect, Title>> = {
  ...Object.fromEntries(TOKEN_DEFECTS.map((defect) => [defect, 'ownToken'])),
  blindDelete: 'releaseByToken',
  compareInClient: 'releaseByToken',
  releaseWithoutAcquire: 'releaseByToken',
  blindRenew: 'renewByToken',
  compareThenRenew: 'renewByToken',
};

/** The drafts for a finding, best first, and the obstacles met on the way. */
export function listCandidates(dialect: Dialect): Candidate[] {
  const { root, text, finding } = dialect;
  const call = callAt(root, finding.site);
  const title = TITLES[finding.defect];
  const rewrites = title ? catchObstacle(() => listRewrites(dialect, title)) : [];
  const newline = /\r?\n/.exec(text)?.[0] ?? '\n';
  const convert = (edit: Edit): Edit => ({ ...edit, text: edit.text.replace(/\r?\n/g, newline) });
  return [rewrites, call && catchObstacle(() => dialect.fixCall(call, dialect))]
    .flat()
    .map((each) =>
      each && !(each instanceof Obstacle)
        ? { ...each, edits: tag('preview', each.edits.map(convert)) }
        : each,
    );
}

/** One candidate for each carrier that applies. @throws {Obstacle} if none does */
function listRewrites(dialect: Dialect, title: Title): (Obstacle | PreviewDraft | null)[] {
  // Without NX, requests overwrite each other's tokens.
  if (hasDefect(dialect, 'checkThenSet', 'setWithoutNx')) throw new Obstacle('withoutNx');
  const lock = readLock(dialect);
  const commands = [...lock.acquires, ...lock.actions.flatMap(({ command }) => command ?? [])];
  const caveats = commands.flatMap(dialect.checkClient).slice(0, 1);
  const encodings = commands.map(({ client }) => dialect.encodingOf?.(client));
  const other = commands.find((_, index) => encodings[index] !== encodings[0]);
  if (other) throw obstacleAt(dialect, 'twoEncodings', other.client);
  const carriers = hasDefect(dialect, ...TOKEN_DEFECTS) ? NEW_CARRIERS : [carryExisting, ...NEW_CARRIERS];
  const candidates = carriers.map((carry) =>
    catchObstacle(() => {
      const draft = rewriteLock(lock, carry, dialect);
      return draft && { ...draft, title, caveats: [...caveats, ...(draft.caveats ?? [])] };
    }),
  );
  if (candidates.some(Boolean)) return candidates;
  weighUses(lock.uses, true);
  throw new Obstacle('callersToken');
}

/** Null if the carrier does not apply. */
function rewriteLock(
  lock: LockSyntax,
  carry: CarrierStrategy,
  dialect: Dialect,
): Omit<PreviewDraft, 'title'> | null {
  const writer = dialect.createWriter();
  const plan = carry(lock, dialect, writer);
  if (!plan) return null;
  const { stored, signatures = [], caveats = [] } = plan;
  const doubts = weighUses(lock.uses, stored !== null);
  const replaced = stored === null ? [] : lock.acquires.map(({ value }) => value);
  const edits = [
    ...plan.edits,
    ...replaced.flatMap((value) => rewriteValue(value, stored, dialect)),
    ...lock.actions.flatMap((action) => rewriteAction(action, stored, lock, dialect, writer)),
  ];
  const dropsOwner = !replaced.every((value) => isAnonymous(value, dialect));
  const ofValue: Caveat[] = dropsOwner ? [{ change: 'newValue' }] : [];
  return {
    signatures: signatures.map((node) => spanOf(dialect, node)),
    edits: writer.finish(removeDeadVariables(edits, dialect)),
    caveats: [...caveats, ...listTestCaveats(dialect, replaced), ...ofValue, ...doubts],
  };
}

function rewriteValue(value: Syntax, stored: string | null, dialect: Dialect): Edit[] {
  if (stored === null || stored === value.text) return [];
  if (!isPure(value)) throw obstacleAt(dialect, 'sideEffect', value);
  return [replace(value, stored)];
}

function rewriteAction(
  { call, command, check }: OwnerAction,
  stored: string | null,
  { value, actions }: LockSyntax,
  dialect: Dialect,
  writer: Writer,
): Edit[] {
  const keepsValue = stored === null;
  if (!command) {
    if (keepsValue) return [];
    const argument = value && findScriptToken(call, value);
    if (!argument) throw obstacleAt(dialect, 'otherCommand', call);
    return [replace(argument, stored)];
  }
  const existing = check ? withoutEncoding(check.owner) : (value?.text ?? '');
  const guarded = writer.guard(command, stored ?? existing);
  // A comparison that was not recognised may accept more values than the token.
  const comparesInClient = dialect.file
    .locks()
    .findingsOf('compareInClient', 'compareThenRenew')
    .some(({ reportedCall }) => reportedCall.call.range[0] === call.startIndex);
  if (!check && comparesInClient) throw obstacleAt(dialect, 'checkApart', call);
  if (!check) return [replace(call, guarded)];
  if (!keepsValue && !(value && isSameValue(check.owner, value)))
    throw obstacleAt(dialect, 'ownerRead', check.owner);
  const isShared = actions.filter((each) => each.check === check).length > 1;
  const merged = isShared ? null : mergeOwnerCheck(check, command, guarded, dialect);
  if (merged) return merged;
  // A check that stays must still succeed for the owner.
  if (!keepsValue || dialect.file.language?.comparesBytes(dialect.text, dialect.finding))
    throw obstacleAt(dialect, 'checkApart', check.branch);
  return [replace(call, guarded)];
}
