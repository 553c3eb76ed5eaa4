/**
 * The kinds of edit. A fix is safe only if each of its kinds has premises here, and all of them are shown. A new kind starts with
 * `never`. The verifier is the second check: it can only refute, and shares the blind spots of the analysis.
 */
import type { FileLock } from '../../locks/index.ts';
import {
  listDecorators,
  listOtherImplementations,
  listUnknownTargets,
} from '../../project/description/premises/dispatch.ts';
import { listExpectedErrors } from '../../project/description/premises/directives.ts';
import { listDuties } from '../../project/description/premises/handlers.ts';
import { listUnnamedReleases } from '../../project/description/premises/lone-release.ts';
import {
  changesOnlyMemory,
  isInBranchForMemory,
  keepsMemoryStore,
} from '../../project/description/premises/memory-branches.ts';
import type { Objection } from '../../project/description/premises/objection.ts';
import { listOpenListings, listUsesOfLikeKeys } from '../../project/description/premises/other-keys.ts';
import {
  listBypassedHandlers,
  listDoubtfulTtls,
  listKeepingExits,
  listOtherWriters,
} from '../../project/description/premises/sections.ts';
import { listStaleKeys } from '../../project/description/premises/stale-keys.ts';
import {
  listAliasesOfClient,
  listReadsByTests,
  listRecordingStubs,
} from '../../project/description/premises/tests.ts';
import { listDependentTypes } from '../../project/description/premises/types.ts';
import { listEncoders, listNarrowTypes, listUnsetOwners } from '../../project/description/premises/values.ts';
import {
  listImplementers,
  listLayers,
  listLookAlike,
  listNamesakesOfCopy,
  listOtherEffects,
} from '../../project/description/premises/wrappers.ts';
import { findOtherDeclaration } from '../../project/description/premises/dependents.ts';
import { functionName } from 'lockproof-engine/syntax';
import { SearchTooLarge, spanOf } from '../../semantic/sources.ts';
import type { Span } from '../../support/types.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { describeChange, isAboutTest, type Change } from '../texts/changes.ts';
import { tagsOf, type Caveat, type Draft, type Tag } from '../draft/index.ts';
import { publishStage } from '../draft/stages.ts';

interface Context {
  readonly file: OpenFile;
  readonly draft: Draft;
  readonly lock: FileLock | null | undefined;
  /** Those of the draft's matchers, and of the verifier. */
  readonly caveats: readonly Caveat[];
}

/** Returns the doubts that keep a premise from being shown. */
type Check<Subject> = (subject: Subject, context: Context) => Caveat[];

/** What the verifier expects of a fix with such an edit. */
interface Expectations {
  /** It only keeps a command from acting where its check no longer holds, so other locks and gaps do not concern it. */
  readonly narrows?: true;
  /** It leaves the stored value as it is, so a defect of the token was there before. */
  readonly keepsToken?: true;
  /** The difference in behaviour is the very defect, as with a call that always threw. */
  readonly differs?: true;
}

interface Row<Subject> extends Expectations {
  readonly edit: string;
  /** A premise without checks is one without which the writer makes no such edit. */
  readonly premises: Readonly<Record<string, readonly Check<Subject>[]>>;
}

/** For a premise that is decided while the draft is matched or verified. */
const noted =
  (...changes: Change[]): Check<unknown> =>
  (_, { caveats }) =>
    caveats.filter(({ change }) => changes.includes(change));

const doubt =
  <Subject>(
    change: Change,
    list: (subject: Subject, context: Context) => readonly (Objection | Span)[],
  ): Check<Subject> =>
  (subject, context) =>
    list(subject, context).map((one) =>
      'at' in one ? { ...one, change, at: spanOf(one.at) } : { change, at: one },
    );

/** For a premise about tests. A test that a matcher has named makes the fix unsafe already. One that is updated may have further needs. */
const ofTests =
  <Subject>(check: Check<Subject>): Check<Subject> =>
  (subject, context) =>
    context.file.language ||
    context.caveats.some(({ change, testUpdate }) => isAboutTest(change) && !testUpdate)
      ? []
      : check(subject, context);

const editsOf = ({ draft, file }: Context): Span[] =>
  draft.edits.map(({ path = file.path, range }) => ({ path, range }));

const never = (change: Change): Row<Objection>['premises'] => ({
  'Nothing shows that it is safe.': [doubt(change, (subject) => [subject])],
});

const CLIENT = {
  'The client is traced or inferred.': [
    noted('customSetting', 'standInMayIgnoreNx', 'stubClient', 'unknownClient', 'unknownSpelling'),
    // The module that an alias names is the double which a fix may have updated.
    ofTests(
      doubt('testAliasesClient', (_: unknown, { file, caveats }) =>
        caveats.some(({ testUpdate }) => testUpdate) ? [] : listAliasesOfClient(file),
      ),
    ),
  ],
};

const DIRECTIVES = {
  'No `@ts-expect-error` depends on the old call.': [
    doubt('expectedError', (subject: Tag, { draft, file }) =>
      draft.edits
        .filter(({ tags }) => tags.includes(subject))
        .flatMap(({ path = file.path, range }) => listExpectedErrors(file.open(path) ?? file, range)),
    ),
  ],
};

const EDIT_KINDS: { readonly [One in Tag as One['kind']]: Row<One> } = {
  storeToken: {
    edit: 'Store a token in place of the value',
    premises: {
      'Every type on the way admits a string.': [
        doubt('narrowType', ({ acquires }) => acquires.flatMap(listNarrowTypes)),
      ],
      'The token reaches Redis as it is.': [
        doubt('mayEncode', ({ acquires }) => acquires.flatMap(listEncoders)),
      ],
      'Each other use of the key is known, or is ruled out by literals that conflict.': [
        noted('partialSearch', 'showsToken', 'unknownUse', 'valueHandedOn'),
        ofTests(doubt('testExpectsValue', ({ acquires }) => acquires.flatMap(listReadsByTests))),
        doubt('likeKey', ({ acquires }, { lock }) =>
          acquires.flatMap((site) => (lock ? listUsesOfLikeKeys(site, lock, true) : [])),
        ),
        doubt('likeKey', ({ acquires }) => acquires.slice(0, 1).flatMap(listOpenListings)),
      ],
    },
  },
  compare: {
    edit: 'Replace a command by its comparing form, or by the runtime',
    premises: {
      ...CLIENT,
      ...DIRECTIVES,
      'The operands are what that client accepts, and what it has stored.': [
        noted('idOfInstance', 'ownerAssumed', 'ttlMayBeMissing', 'unknownUse'),
        doubt('ownerUnset', ({ acquires }, { draft }) =>
          draft.tokenRoutes ? [] : acquires.flatMap(listUnsetOwners),
        ),
        doubt('mayEncode', ({ acquires }) => acquires.flatMap(listEncoders)),
        doubt('likeKey', ({ acquires }, { lock }) =>
          acquires.flatMap((site) => (lock ? listUsesOfLikeKeys(site, lock, false) : [])),
        ),
      ],
    },
  },
  leaseAlone: {
    edit: 'Acquire a lease that is left to expire, in place of a SET without a release',
    premises: {
      ...CLIENT,
      'The key is spelled out, and no other code uses it.': [noted('keyNotSpelled', 'keyUsedElsewhere')],
      'The runtime accepts the TTL, and the old value named nobody.': [noted('leaseTtl', 'newValue')],
      'No handler gets the errors of the acquire, and none is left unhandled.': [noted('runtimeErrors')],
    },
  },
  narrow: {
    edit: 'Let a command compare the value on which its check has passed',
    premises: {
      ...CLIENT,
      ...DIRECTIVES,
      'The holder does not write the value meanwhile.': [noted('holderUpdatesValue')],
    },
    narrows: true,
    keepsToken: true,
  },
  passToken: {
    edit: 'Pass the token through a function',
    premises: {
      'Each call has one target.': [
        noted('unresolvedCall'),
        doubt('unknownTarget', ({ sites }) => sites.flatMap(({ call }) => listUnknownTargets(call))),
        doubt('otherTarget', ({ sites }) =>
          sites.flatMap(({ call, inner }) => listOtherImplementations(call, inner?.helper?.fn)),
        ),
      ],
      'The function has no decorator.': [
        doubt('decorated', ({ sites }) =>
          sites.flatMap(({ inner }) => (inner?.helper ? listDecorators(inner.helper.fn) : [])),
        ),
      ],
      "An argument that the token replaces is the lock's value.": [noted('shiftedArgument')],
      'It has no caller or declaration that the fix leaves alone.': [
        noted('extraArguments', 'newSignature', 'otherRequest', 'testsSignature'),
        ofTests(doubt('testExpectsArguments', ({ sites }) => sites.flatMap(listRecordingStubs))),
      ],
    },
  },
  wrapper: {
    edit: 'Copy or bypass a wrapper',
    premises: {
      'The wrapper has one target, besides a store in memory, and no decorator.': [
        noted('unknownWrapper'),
        doubt('otherTarget', (wrapper) =>
          listLayers(wrapper.use)
            .flatMap(({ call, fn }) => listOtherImplementations(call, fn))
            .filter(({ at }) => !(keepsMemoryStore(wrapper) && changesOnlyMemory(at))),
        ),
        doubt('otherTarget', ({ use, gaining }) =>
          gaining.length > 0 ? listLayers(use).flatMap(listNamesakesOfCopy) : [],
        ),
        doubt('decorated', ({ use }) => listLayers(use).flatMap(({ fn }) => listDecorators(fn))),
      ],
      'It only builds the key, gets the client, sends the one command, logs and converts the reply.': [
        doubt('wrapperDoesMore', (wrapper) =>
          listLayers(wrapper.use).flatMap((layer) =>
            listOtherEffects(layer, !wrapper.isBypassed).filter(
              ({ at }) => !(keepsMemoryStore(wrapper) && isInBranchForMemory(at, layer.sent)),
            ),
          ),
        ),
      ],
      'A function that is taken for the copy has the body of the copy.': [
        doubt('lookAlike', ({ use, reused }) => reused.flatMap((fn) => listLookAlike(fn, use))),
      ],
      'No declaration lacks the copy, and no type that something else implements gains it.': [
        noted('widerInterface'),
        doubt('declaredElsewhere', ({ use, isBypassed }) =>
          (isBypassed ? [] : listLayers(use)).flatMap(({ fn }) => {
            const at = findOtherDeclaration(fn);
            return at && at.type !== 'Decorator' ? { at, name: functionName(fn) } : [];
          }),
        ),
        doubt('otherImplementer', ({ gaining }) => listImplementers(gaining)),
        doubt('dependentType', ({ gaining }) => listDependentTypes(gaining)),
      ],
    },
  },
  declareCopy: {
    edit: 'Declare the copy of a wrapper',
    premises: { 'It has no effect until it is called.': [] },
  },
  recordLoss: {
    edit: 'React to a loss: log it, return, set a boolean of the fix, or send no DEL',
    premises: {
      'Only the holder reaches it.': [noted('printsWithoutRace', 'releasesTwice')],
      "The key that it logs is a lock's.": [
        doubt('mayBeNoLock', (_, { file, lock }) =>
          lock && !file.language ? listUnnamedReleases(file, lock) : [],
        ),
      ],
    },
  },
  stepDown: {
    edit: "Record a loss in the leader's own boolean",
    premises: {
      'Nothing else is started or ended with that boolean.': [
        doubt('skipsDuty', ({ flag, all }) => listDuties(flag, all)),
      ],
    },
  },
  mergeAcquire: {
    edit: 'Merge the commands of an acquire into one SET',
    premises: {
      ...CLIENT,
      ...DIRECTIVES,
      'Its operands and errors stay the same.': [
        noted('dropsCheckHelper', 'setComesFirst', 'setLeavesTry', 'ttlFailsAcquire', 'holderStopsRenewing'),
        doubt('ttlMayBeZero', (_, all) => listDoubtfulTtls(all.file, editsOf(all))),
      ],
      'If NX replaces a GET, nothing else writes the key.': [
        doubt('mayWriteEmpty', (_, all) =>
          all.lock ? listOtherWriters(all.file, all.lock, editsOf(all)) : [],
        ),
      ],
    },
    keepsToken: true,
  },
  respell: {
    edit: 'Spell a command as the installed client reads it',
    premises: { ...CLIENT, ...DIRECTIVES },
  },
  restoreOptions: {
    edit: 'Give a SET the NX and the TTL that its client has ignored',
    premises: {
      'The old code has left no key behind.': [
        doubt('staleKeys', ({ set }, { file }) => listStaleKeys(file, set)),
      ],
    },
  },
  correctCall: {
    edit: 'Rename a method that no longer exists, or hash a logged token',
    premises: { 'The old call throws, or leaks the token.': [], ...DIRECTIVES },
    differs: true,
  },
  waitForWork: {
    edit: 'Await the work that a `try` returns',
    premises: {
      'The function waits for that work already.': [noted('holdsLonger')],
      'No `catch` gets its error for the first time.': [
        doubt('catchesWork', ({ work }) => listBypassedHandlers(work)),
      ],
    },
  },
  widenTry: {
    edit: 'Move work into a `try`',
    premises: {
      'Its `finally` is there already, and only releases.': [],
      'The work has no exit of its own.': [
        doubt('exitKeptLock', (_, all) => listKeepingExits(all.file.sourceCode.ast, editsOf(all))),
      ],
    },
    differs: true,
  },
  support: {
    edit: 'Add or remove an import, a script, a local variable or dead code',
    premises: {
      'The package may import it, and nothing is left unused.': [noted('addsDependency', 'leavesUnused')],
    },
  },
  preview: { edit: 'Edit Go, Java or Python', premises: CLIENT },

  flagForCheck: { edit: 'Put a flag in place of an owner check', premises: never('flagForCheck') },
  newThrow: { edit: 'Throw a new error', premises: never('newThrow') },
  resetState: {
    edit: 'Reset state that is no boolean, or call a function that does',
    premises: never('resetsState'),
  },
  other: {
    edit: 'Change what the program does on purpose',
    premises: {
      'Nothing shows that it is safe.': [
        (_, { caveats }) => (caveats.length > 0 ? [...caveats] : [{ change: 'notCompared' }]),
      ],
    },
  },
};

export const expects = ({ edits }: Draft, expectation: keyof Expectations): boolean =>
  tagsOf(edits).some(({ kind }) => EDIT_KINDS[kind][expectation]);

/**
 * The doubts about all premises of a draft's edits. Without any, and without a caveat, its fix is safe. A search that is too large
 * shows nothing.
 */
export function doubtPremises(context: Context): Caveat[] {
  return [...Map.groupBy(tagsOf(context.draft.edits), ({ kind }) => kind)].flatMap(([kind, subjects]) => {
    const { edit, premises } = EDIT_KINDS[kind] as Row<Tag>;
    const run = (check: Check<Tag>): Caveat[] => {
      try {
        return subjects.flatMap((subject) => check(subject, context));
      } catch (error) {
        if (error instanceof SearchTooLarge) return [{ change: 'notSearched', at: error.at }];
        throw error;
      }
    };
    const judged = Object.entries(premises).map(
      ([premise, checks]) => [premise, checks.flatMap(run)] as const,
    );
    const print = (doubts: Caveat[]): unknown =>
      doubts.length === 0
        ? 'shown'
        : [...new Set(doubts)].map((one) => ({ doubt: describeChange(one).en, at: one.at }));
    publishStage('premises', () => ({
      [edit]: Object.fromEntries(judged.map(([premise, doubts]) => [premise, print(doubts)])),
    }));
    return judged.flatMap(([, doubts]) => doubts);
  });
}
