/** The JavaScript and TypeScript side of the lock planner. */
import type { TokenRoute } from 'lockproof-engine';
import { perAcquisitionClass } from '../../../project/description/sites/own-object.js';
import type { LockUse } from '../../../project/records.js';
import { findOptionalToken, findTokenBranch } from '../../../semantic/optional-token.js';
import { lazy } from '../../../support/once.js';
import type { Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import {
  catchObstacle,
  decline,
  Obstacle,
  selectFile,
  type Draft,
  type DraftEdit,
} from '../../plan/draft.js';
import type { Carrier, LockEmitter } from '../../plan/lock.js';
import { listsKeys } from '../../../project/key-search/mentions.js';
import { functionOf } from '../../../semantic/ast.js';
import { isErrorHandled } from '../../../semantic/functions.js';
import { outcomeAt } from '../../../semantic/reply-uses.js';
import { fileOf, spanOf } from '../../../semantic/sources.js';
import { assertRaceRemoved, listCaveats } from './caveats.js';
import { identifyClient } from '../command/client.js';
import type { LockDescription } from '../../../project/description/lock.js';
import { hasKeptValue, mayKeepValue, removeTokenFromReply, restoreOldValues } from './kept-value.js';
import { carryInLease, matchInlineLock } from './lease.js';
import { mayRejectUnhandled } from '../command/unhandled.js';
import { releaseOnce } from './release-once.js';
import { makeAtomic } from '../command/make-atomic.js';
import { mayReplaceClient } from '../tests/index.js';
import { onlyShowsValue, readsOnlyFields } from '../../../project/description/uses/roles.js';
import type { Search } from '../../../project/description/sites/callers.js';
import { carryExisting } from './existing.js';
import { carryInField } from './field.js';
import { isValueOfInstance } from '../../../project/description/sites/instance.js';
import {
  matchAllRequests,
  spansFiles,
  writeAllRequests,
  type Form,
  type WholeMove,
} from './move/all-requests.js';
import { mayGoInSteps, worksInOneFile, writeFirstStep } from './move/first-step.js';
import { findTokenInput } from './move/required.js';
import { branchOnToken } from './move/token-branch.js';
import { describeOutsideFix, roleOutsideFix, selectSites } from './selection.js';
import { sharesValue } from '../../../project/description/sites/shared-state.js';
import { mayBeShutdownHook } from '../../../project/description/sites/shutdown.js';
import {
  hasPairedCaller,
  isAcquire,
  isPaired,
  listRoutes,
  needsToken,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.js';
import { assertValueFits, asStored, hasTextValue } from '../command/stored-value.js';
import { followsFromKey, isRecord, type TokenPlan, type ValueNeeds } from './plan.js';
import { asUse, type JavaScriptUse } from '../../../project/description/uses/index.js';
import type { LockContext } from '../command/match/plain.js';
import { writeTokenAsValue } from '../command/write/plain.js';
import { checkScriptReply } from '../command/write/loss.js';
import type { OpenFile } from '../../../project/open-file.js';
import { cleanUp } from '../clean-up/index.js';

type Way = Carrier | Form;

function isTraced({ command }: JavaScriptUse): boolean {
  const client = catchObstacle(() => identifyClient(command));
  return !(client instanceof Obstacle) && client.certainty === 'traced';
}

export class JavaScriptEmitter implements LockEmitter<LockUse | JavaScriptUse, TokenPlan, Way>, LockContext {
  /** The commands that have to change together. Other requests on the same key keep their own value, and get their own fix. */
  readonly sites: readonly Site[];
  readonly all: readonly Site[];
  readonly keepsRedisErrors: boolean;
  private readonly file: OpenFile;
  private readonly reported: Node;
  private readonly search: Search;
  private readonly value: LockDescription['value'];
  private readonly leader: Node | null;
  private readonly needs: ValueNeeds;
  /** The other commands that read the value. */
  private readonly readers: readonly JavaScriptUse[];
  private readonly reports: readonly JavaScriptUse[];
  private readonly helperMoves: Partial<Record<Form, WholeMove | Obstacle>> = {};
  private readonly moves = new Map<TokenPlan, WholeMove>();
  private readonly listUses: () => readonly (LockUse | JavaScriptUse)[];

  constructor(
    { file, uses, findReaders, gaps, all, search, value }: LockDescription,
    reported: Node,
    keepsRedisErrors = false,
  ) {
    const { sites, leader } = selectSites(all, reported);
    this.file = file;
    this.all = all;
    this.sites = sites;
    this.leader = leader;
    this.search = search;
    this.value = value;
    this.reported = reported;
    this.keepsRedisErrors = keepsRedisErrors;
    const isUnique =
      (leader ? value.isAccepted : value.isUnique) &&
      !sites.some((site) => followsFromKey(site.use) || sharesValue(site)) &&
      hasTextValue(sites.map(({ use }) => use));
    const others = uses.filter((use) => !sites.some((site) => site.use === use));
    this.readers = others.filter((use) => roleOutsideFix(use, all, sites) === 'readValue');
    const keepsValue =
      gaps.length === 0 &&
      !uses.some(({ command }) => command.options.get) &&
      others.every((use) => roleOutsideFix(use, all, sites) !== 'unknown') &&
      mayKeepValue(this.readers, sites, all) &&
      findReaders().length === 0;
    this.needs = { isUnique, keepsValue };
    // A refused request that names the holder gets another text, but takes no other path.
    this.reports = others.filter(
      (use) =>
        use.role === 'readValue' &&
        onlyShowsValue(use) &&
        sites.some(
          (site) =>
            isAcquire(site) &&
            functionOf(site.call) === functionOf(use.call) &&
            outcomeAt(use.call, site.call) === false,
        ),
    );
    this.listUses = lazy(() => [
      ...sites.map(({ use }) => use),
      ...others
        .filter((use) => !this.reports.includes(use))
        .map((use) => describeOutsideFix(use, all, sites)),
      ...uses.flatMap((use) => (use.command.options.get ? asUse('readValue', use) : [])),
      ...findReaders(),
      ...gaps,
    ]);
  }

  /** With the readers, which are searched for only once a route carries the token. */
  get uses(): readonly (LockUse | JavaScriptUse)[] {
    return this.listUses();
  }

  /** A helper returns its token where it can, unless only a token from the caller lets other files follow in steps. */
  *listCarriers(): Generator<Way> {
    yield* ['existing', 'local', 'field'] as const;
    const goesInSteps = (form: Form): boolean => {
      const move = this.matchHelpers(form);
      return !(move instanceof Obstacle) && mayGoInSteps(move);
    };
    // ESLint edits no test, so its steps would not end where one of them calls a helper.
    const isTested = this.sites
      .flatMap(withCallers)
      .some(({ call }) => this.file.project.isTest(fileOf(call).path));
    const passes = spansFiles(this.sites) && !isTested && !goesInSteps('result') && goesInSteps('parameter');
    yield* passes ? (['parameter', 'result'] as const) : (['result', 'parameter'] as const);
  }

  private matchHelpers(form: Form): WholeMove | Obstacle {
    const needs = { ...this.needs, isUnique: this.needs.isUnique || this.value.isMisplaced };
    return (this.helperMoves[form] ??= catchObstacle(() =>
      matchAllRequests({ roots: this.sites, search: this.search, needs }, form),
    ));
  }

  carry(carrier: Way): TokenPlan | null {
    const { sites, needs, leader } = this;
    if (sites.length === 0) decline('otherCommand', this.reported);
    if (sites.every(isAcquire)) return null;
    const opaque = sites.find((site) => isAcquire(site) && !site.use.value);
    if (opaque) decline('convertedValue', opaque.call);
    // A blind branch is removed as a whole or stays for the callers without a token.
    const fallback = sites.find(({ use }) => !use.tokenCheck && findTokenBranch(use.call));
    if (fallback) decline('optionalToken', fallback.call);
    // A further token would leave the helper with two.
    const optional = sites.find(
      (site) =>
        isAcquire(site) && hasPairedCaller(site) && findOptionalToken(site.call) && !findTokenInput(site),
    );
    if (optional && carrier !== 'existing') decline('callersToken', optional.call);
    if (leader) return this.carryInLeader(carrier, leader);
    if (carrier === 'existing') return carryExisting(sites, needs, perAcquisitionClass(sites));
    if (!sites.some(isAcquire))
      return sites.some(({ use }) => use.tokenCheck) ? decline('optionalToken', this.reported) : null;
    if (carrier === 'field') {
      const owner = perAcquisitionClass(sites);
      return owner && carryInField(sites, owner, false);
    }
    const isLocal = sites.every(({ partners }) => partners.length > 0);
    if (carrier !== 'local') return isLocal ? null : this.carryThroughHelpers(carrier);
    if (!isLocal) return null;
    return (
      this.tryLease() ??
      writeAllRequests(matchAllRequests({ roots: sites, search: this.search, needs }, 'parameter'))
    );
  }

  /** Where to add a token that no route could carry: the first release or renewal that no request reaches. */
  findDeadEnd(): Obstacle {
    const site = this.sites.find((one) => !isAcquire(one) && !isPaired(one));
    return new Obstacle(site ? 'noRequest' : 'wholeLock', site?.use ?? spanOf(this.reported));
  }

  private carryInLeader(carrier: Way, leader: Node): TokenPlan | null {
    const { sites } = this;
    if (carrier === 'field') return carryInField(sites, leader, true);
    const hasId = sites.every(({ use }) => !use.value || isValueOfInstance(use.value, leader));
    return carrier === 'existing' && hasId ? carryExisting(sites, this.needs, leader) : null;
  }

  private carryThroughHelpers(form: Form): TokenPlan | null {
    // A token from the caller would replace the fields of a record.
    if (form === 'parameter' && this.sites.some(({ use }) => use.value && isRecord(use.value))) return null;
    const plan = catchObstacle(() => {
      const move = this.matchHelpers(form);
      if (move instanceof Obstacle) throw move;
      const written = writeAllRequests(move);
      this.moves.set(written, move);
      return written;
    });
    if (!(plan instanceof Obstacle)) return plan;
    // Users see the first refusal, and that of the other form names what to change by hand.
    if (form === 'result') return null;
    throw plan;
  }

  /** A lease is acquired by a script, fails with errors of its own and writes a waiting queue. Code that would notice keeps the user's SET. */
  private tryLease(): TokenPlan | null {
    const section = mayImportRuntime(fileOf(this.reported)) ? matchInlineLock(this.sites) : null;
    if (
      !section ||
      this.needs.keepsValue ||
      section.release.isAtomic ||
      !isTraced(section.acquire) ||
      isErrorHandled(section.acquire.call) ||
      mayReplaceClient([section.acquire.call, section.release.call]) ||
      this.all.some((site) => !isPaired(site) && mayBeShutdownHook(site)) ||
      listsKeys(fileOf(this.reported))
    )
      return null;
    // The runtime's acquire rejects when Redis stalls, where the SET would have waited.
    if (mayRejectUnhandled(section.acquire.call)) return null;
    // A lease changes the acquire's result, which a plain token leaves as it is.
    const plan = followsFromKey(section.acquire) ? catchObstacle(() => carryInLease(section)) : null;
    return plan instanceof Obstacle ? null : plan;
  }

  changesValue(plan: TokenPlan): boolean {
    const isUnnoticed =
      plan.extendsRecord &&
      this.sites.filter(isAcquire).every(({ use }) => use.value && isRecord(use.value)) &&
      this.uses.every(
        (use) =>
          use.role !== 'unknown' && (use.role !== 'readValue' || ('call' in use && readsOnlyFields(use))),
      );
    return plan.changesValue && !isUnnoticed && !hasKeptValue(plan);
  }

  rewrite(use: LockUse | JavaScriptUse, plan: TokenPlan): DraftEdit[] {
    const ref = 'call' in use && plan.refs.get(use);
    if (!ref) return [];
    const token =
      use.role === 'acquire'
        ? ref
        : asStored(
            ref,
            this.sites.map((site) => site.use),
          );
    const sendsOwnCommand =
      use.role === 'acquire' || use.role === 'compareOwner' || (use.isAtomic && !token.isLease);
    if (!sendsOwnCommand) {
      const edits = makeAtomic(plan, use, token, this);
      return ref.isOptional ? branchOnToken(use, edits, ref.text) : edits;
    }
    // The file of a lone release may not look like a lock, so no finding there would add the check later.
    const isApart =
      use.role === 'release' && this.sites.every((site) => !isAcquire(site) || site.use.path !== use.path);
    return [...writeTokenAsValue(use, token), ...(isApart ? checkScriptReply(plan, use, token) : [])];
  }

  finish(rewritten: readonly DraftEdit[], plan: TokenPlan): Draft {
    if (plan.changesValue && this.value.plainSet) decline('withoutNx', this.value.plainSet);
    const isKept = hasKeptValue(plan);
    if (plan.changesValue && !isKept)
      plan.caveats.push(...this.reports.map((at) => ({ change: 'showsToken' as const, at })));
    assertRaceRemoved(plan, this.sites);
    assertValueFits(
      plan,
      this.sites.map(({ use }) => use),
    );
    const adapters = isKept ? this.readers.map((use) => removeTokenFromReply(plan.names, use)) : [];
    const { edits: imports, importsRuntime } = plan.names.finish();
    const edits = [...imports, ...plan.edits, ...rewritten];
    // A lease replaces the whole value, so a form that keeps the user's SET is better than one that leaves that value unused.
    const [unused] = [...plan.refs.values()].some(({ isLease }) => isLease)
      ? cleanUp(
          this.file,
          edits.filter(({ path }) => path === this.file.path),
        ).leftOver
      : [];
    if (unused) decline('valueLeftOver', unused);
    const sendsScript = [...plan.refs.keys()].filter((use) => needsToken(use) && !use.isAtomic);
    const draft: Draft = {
      title:
        plan.changesValue || plan.signatures.length > 0
          ? 'ownToken'
          : sendsScript.every(({ role }) => role === 'renew')
            ? 'renewByToken'
            : 'releaseByToken',
      edits: [...edits, ...adapters],
      ...(isKept && { equivalentEdits: restoreOldValues(plan, edits) }),
      ...(plan.changesValue && { tokenRoutes: this.leader ? [] : this.listNewRoutes(plan) }),
      caveats: listCaveats(plan, this.sites),
      importsRuntime,
      signatures: plan.signatures,
      firstStep: (path) => catchObstacle(() => this.draftFirstStep(plan, path)),
    };
    return releaseOnce(draft, this.sites, plan.names);
  }

  /** Without a move, a command outside any request gets its token the way it got the old value. */
  private listNewRoutes(plan: TokenPlan): TokenRoute[] {
    return listRoutes(this.sites).filter(({ acquires }) => acquires.length > 0 || this.moves.has(plan));
  }

  private draftFirstStep(whole: TokenPlan, path: string): Draft | null {
    const move = this.moves.get(whole);
    const plan = move && writeFirstStep(move, path);
    if (!move || !plan) return null;
    plan.signatures.push(...whole.signatures);
    const commands = Array.from(plan.refs.keys(), (use) => ({ use, edits: this.rewrite(use, plan) }));
    if (!commands.every(({ use, edits }) => worksInOneFile(use, edits, move))) return null;
    const rewritten = commands.flatMap(({ edits }) => edits);
    const { edits: imports, importsRuntime } = plan.names.finish();
    const edits = [...imports, ...plan.edits, ...rewritten];
    const step: Draft = { title: 'acceptToken', edits, signatures: plan.signatures, importsRuntime };
    return selectFile(releaseOnce(step, this.sites, plan.names), path);
  }
}
