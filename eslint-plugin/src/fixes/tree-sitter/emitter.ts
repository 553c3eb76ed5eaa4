/** The planner's emitter for languages that are parsed by tree-sitter. A `Dialect` supplies the syntax. */
import type { Defect } from 'lockproof-engine';
import { callAt } from '../../frontends/syntax.js';
import type { Role } from '../../project/records.js';
import { weighUses } from '../plan/concerns.js';
import { catchObstacle, Obstacle, type Candidate, type Draft } from '../plan/draft.js';
import type { Edit } from '../result.js';
import type { Title } from '../titles.js';
import { carryExisting, carryInVariable, type CarrierStrategy, type TokenPlan } from './carriers.js';
import { removeDeadVariables } from './dead-code.js';
import { obstacleAt, spanOf, type Dialect, type Source, type Writer } from './dialect.js';
import { replace } from './edits.js';
import { carryInField } from './field-carrier.js';
import { mergeOwnerCheck } from './merge-check.js';
import { isPure } from './nodes.js';
import { carryInParameter } from './parameter-carrier.js';
import { listTestCaveats } from './tests.js';
import { readLock, type Acquire, type LockSyntax, type OwnerAction } from './uses.js';
import { findScriptToken, isAnonymous, isSameValue, storedValue } from './values.js';

interface Token extends TokenPlan {
  readonly writer: Writer;
}

/** How a new token gets from the acquire to each release and renewal, least invasive first. */
const NEW_CARRIERS: readonly CarrierStrategy[] = [carryInVariable, carryInField, carryInParameter];

const REWRITTEN: ReadonlySet<Role> = new Set(['acquire', 'compareOwner', 'renew', 'release']);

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
  const { root, text, finding } = dialect.source;
  const call = callAt(root, finding.site);
  const title = TITLES[finding.defect];
  const rewrites = title ? catchObstacle(() => listRewrites(dialect, title)) : [];
  const newline = /\r?\n/.exec(text)?.[0] ?? '\n';
  return [rewrites, call && catchObstacle(() => dialect.fixCall(call))].flat().map((candidate) =>
    !candidate || candidate instanceof Obstacle
      ? candidate
      : {
          ...candidate,
          edits: candidate.edits.map((edit) => ({ ...edit, text: edit.text.replace(/\r?\n/g, newline) })),
        },
  );
}

const hasDefect = ({ file, lock }: Source, ...defects: readonly Defect[]): boolean =>
  file
    .locks()
    .findingsOf(...defects)
    .some((each) => each.lock === lock);

/** One candidate for each carrier that applies. @throws {Obstacle} if none does */
function listRewrites(dialect: Dialect, title: Title): Candidate[] {
  const { source } = dialect;
  // Without NX, requests overwrite each other's tokens.
  if (hasDefect(source, 'checkThenSet', 'setWithoutNx')) throw new Obstacle('withoutNx');
  const lock = readLock(dialect);
  const commands = [...lock.acquires, ...lock.actions.flatMap(({ command }) => command ?? [])];
  const caveats = commands.flatMap(dialect.checkClient).slice(0, 1);
  const encodings = commands.map(({ client }) => dialect.encodingOf?.(client));
  const other = commands.find((_, index) => encodings[index] !== encodings[0]);
  if (other) throw obstacleAt(source, 'twoEncodings', other.client);
  const carriers = hasDefect(source, ...TOKEN_DEFECTS) ? NEW_CARRIERS : [carryExisting, ...NEW_CARRIERS];
  const candidates = carriers.map((carry) =>
    catchObstacle(() => {
      const writer = dialect.createWriter();
      const plan = carry(lock, dialect, writer);
      const token = plan && { ...plan, writer, caveats: [...caveats, ...(plan.caveats ?? [])] };
      return token && { title, ...rewriteLock(lock, token, dialect) };
    }),
  );
  if (candidates.some(Boolean)) return candidates;
  weighUses(lock.uses, true);
  throw new Obstacle('callersToken');
}

function rewriteLock(lock: LockSyntax, token: Token, dialect: Dialect): Omit<Draft, 'title'> {
  const { source } = dialect;
  const changesValue = token.stored !== null;
  const doubts = weighUses(lock.uses, changesValue);
  const edits = lock.uses
    .filter(({ role }) => REWRITTEN.has(role))
    .flatMap(({ acquire, action }) => {
      if (acquire) return rewriteAcquire(acquire, token, source);
      return action ? rewriteAction(action, token, lock, dialect) : [];
    });
  const dropsOwner = changesValue && !lock.acquires.every(({ value }) => isAnonymous(value, source));
  return {
    signatures: (token.signatures ?? []).map((node) => spanOf(source, node)),
    edits: token.writer.finish(removeDeadVariables([...token.edits, ...edits], dialect)),
    caveats: [
      ...(token.caveats ?? []),
      ...listTestCaveats(source, changesValue ? lock.acquires : []),
      ...(dropsOwner ? [{ change: 'newValue' as const }] : []),
      ...doubts,
    ],
  };
}

function rewriteAcquire({ value }: Acquire, { stored }: Token, source: Source): Edit[] {
  if (stored === null || stored === value.text) return [];
  if (!isPure(value)) throw obstacleAt(source, 'sideEffect', value);
  return [replace(value, stored)];
}

function rewriteAction(action: OwnerAction, token: Token, lock: LockSyntax, dialect: Dialect): Edit[] {
  const { source } = dialect;
  const { call, command, check } = action;
  const value = storedValue(lock);
  const keepsValue = token.stored === null;
  if (!command) {
    if (keepsValue) return [];
    const argument = value && findScriptToken(call, value);
    if (!argument) throw obstacleAt(source, 'otherCommand', call);
    return [replace(argument, token.at(action))];
  }
  const guarded = token.writer.guard(command, token.at(action));
  // A comparison that was not recognised may accept more values than the token.
  const comparesInClient = source.file
    .locks()
    .findingsOf('compareInClient', 'compareThenRenew')
    .some(({ reportedCall }) => reportedCall.call.range[0] === call.startIndex);
  if (!check && comparesInClient) throw obstacleAt(source, 'checkApart', call);
  if (!check) return [replace(call, guarded)];
  if (!keepsValue && !(value && isSameValue(check.owner, value)))
    throw obstacleAt(source, 'ownerRead', check.owner);
  const isShared = lock.actions.some((other) => other !== action && other.check === check);
  const merged = isShared ? null : mergeOwnerCheck(check, command, guarded, dialect);
  if (merged) return merged;
  // A check that stays must still succeed for the owner.
  if (!keepsValue || source.file.language?.comparesBytes(source.text, source.finding))
    throw obstacleAt(source, 'checkApart', check.branch);
  return [replace(call, guarded)];
}
