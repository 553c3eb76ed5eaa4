/** The rows of the "Redis Locks" view. */
import { posix } from 'node:path';
import {
  env,
  l10n,
  Range,
  ThemeColor,
  ThemeIcon,
  TreeItemCollapsibleState,
  Uri,
  workspace,
  type TreeItem,
} from 'vscode';
import type { Location } from 'vscode-languageclient';
import { durationIn } from '../../../../eslint-plugin/src/support/text.ts';
import type {
  HelperDefect,
  LockEntry,
  LockUse,
  Note,
  ObligationEntry,
  Problem,
  SkippedFiles,
} from '../../protocol/messages.ts';

export interface Row extends Readonly<TreeItem> {
  readonly children?: Row[];
  readonly lock?: LockEntry;
  /** What Fix and Show the Race refer to. */
  readonly finding?: Location | undefined;
}

const { Collapsed, Expanded } = TreeItemCollapsibleState;
const WRONG = new ThemeIcon('error', new ThemeColor('problemsErrorIcon.foreground'));
const WARNING = new ThemeIcon('warning', new ThemeColor('problemsWarningIcon.foreground'));
const UNDECIDED = new ThemeIcon('question', new ThemeColor('problemsWarningIcon.foreground'));
const HIDDEN = new ThemeIcon('eye-closed');

const VERDICTS: Record<LockEntry['verdict'], [label: string, icon: ThemeIcon]> = {
  wrong: [l10n.t('wrong'), WRONG],
  warning: [l10n.t('warning'), WARNING],
  undecided: [l10n.t('undecided'), UNDECIDED],
  suppressed: [l10n.t('suppressed'), HIDDEN],
  pass: [l10n.t('passed'), new ThemeIcon('pass', new ThemeColor('testing.iconPassed'))],
};

const ROLES: Record<LockUse['role'], [label: string, icon: string]> = {
  acquire: [l10n.t('Acquire'), 'lock'],
  compareOwner: [l10n.t('Owner check'), 'eye'],
  forceRelease: [l10n.t('Forced release'), 'unlock'],
  overwrite: [l10n.t('Overwrite'), 'edit'],
  readValue: [l10n.t('Read'), 'eye'],
  release: [l10n.t('Release'), 'unlock'],
  renew: [l10n.t('Renew'), 'history'],
  testExists: [l10n.t('Existence check'), 'eye'],
  unknown: [l10n.t('Other command'), 'question'],
};

/** A helper's defect takes the place of its first lock, and has all of them below it. */
export const createLockRows = (locks: readonly LockEntry[]): Row[] =>
  locks.flatMap((lock) => {
    const { helperDefect } = lock;
    if (!helperDefect) return createLockRow(lock);
    const affected = locks.filter((other) => other.helperDefect?.id === helperDefect.id);
    return affected[0] === lock ? createDefectRow(helperDefect, affected) : [];
  });

function createDefectRow(defect: HelperDefect, locks: readonly LockEntry[]): Row {
  const { place, tooltip, command } = linkTo(defect, [defect.message]);
  return {
    id: defect.id,
    label: defect.label,
    description: l10n.t('{0}, locks: {1}', place, locks.length),
    iconPath: iconOf([defect]),
    tooltip,
    command,
    contextValue: defect.hasRace ? 'finding race' : 'finding',
    collapsibleState: Expanded,
    children: locks.map((lock) => {
      const row = createLockRow(lock);
      return {
        ...row,
        iconPath: new ThemeIcon('lock'),
        collapsibleState: Collapsed,
        // At its own call, the lock has its own race and fix.
        finding: lock.uses.findLast(({ problems }) => problems.length > 0) ?? row.finding,
      };
    }),
    finding: defect,
  };
}

/** Most locks are sections, which need no label. */
const LIFETIMES: Readonly<Record<LockEntry['lifetime'], readonly string[]>> = {
  section: [],
  hold: [l10n.t('released by a later request')],
  leadership: [l10n.t('leadership')],
};

function createLockRow(lock: LockEntry): Row {
  const { id, label, verdict, confidence, ttlMs, uses, otherFindings, mainFinding, basis, gaps, evidence } =
    lock;
  const obligations = lock.obligations.filter(({ status }) => status !== 'notApplicable');
  const isListed = ({ message }: Note): boolean =>
    obligations.some(({ notes }) => notes.some((note) => note.message === message));
  const [verdictLabel, iconPath] = VERDICTS[verdict];
  const files = new Set(uses.map(({ uri }) => uri)).size;
  const facts = [
    basis.some(({ isAssumption }) => isAssumption) ? l10n.t('passed on an assumption') : verdictLabel,
    ...LIFETIMES[lock.lifetime],
    ...(ttlMs === null ? [] : [durationIn(env.language, ttlMs)]),
    ...(files > 1 ? [l10n.t('{0} files', files)] : []),
  ];
  return {
    // VS Code remembers by id whether a row is expanded. A new verdict resets that.
    id: `${verdict} ${id}`,
    label,
    iconPath,
    description: facts.reduce((list, fact) => l10n.t('{0}, {1}', list, fact)),
    tooltip: [
      `${label}: ${verdictLabel}`,
      ...(mainFinding ? [mainFinding.message] : [...basis.map(({ message }) => message), ...evidence]),
    ].join('\n'),
    // The menus of the manifest match these words.
    contextValue: [
      confidence === 'confirmed' && verdict !== 'undecided' ? 'lock' : 'possibleLock',
      ...(mainFinding ? ['finding'] : []),
      ...(mainFinding?.hasRace ? ['race'] : []),
    ].join(' '),
    collapsibleState: verdict === 'pass' ? Collapsed : Expanded,
    children: [
      ...uses.map(createUseRow),
      ...otherFindings.map((note) => createNoteRow(note, iconOf([note]))),
      ...lock.suppressed.filter((note) => !isListed(note)).map((note) => createNoteRow(note, HIDDEN)),
      ...obligations.map(createObligationRow),
      ...basis.filter((note) => !isListed(note)).map(createBasisRow),
      ...gaps.filter((note) => !isListed(note)).map((note) => createNoteRow(note, UNDECIDED)),
      ...(obligations.some(({ remedy }) => remedy === lock.advice) ? [] : listAdviceRows(lock.advice)),
    ],
    lock,
    finding: mainFinding ?? undefined,
  };
}

export const createUncheckedRow = (files: readonly Note[]): Row => ({
  id: 'unchecked',
  label: l10n.t('Files not fully checked'),
  description: String(files.length),
  iconPath: UNDECIDED,
  collapsibleState: Expanded,
  children: files.map((note) => createNoteRow(note, UNDECIDED)),
});

export const createSkippedRow = ({ reason, count }: SkippedFiles): Row => ({
  label: l10n.t('Skipped files: {0}', count),
  description: reason,
  tooltip: reason,
  iconPath: HIDDEN,
});

const iconOf = (problems: readonly Problem[]): ThemeIcon =>
  problems.some(({ severity }) => severity === 'error') ? WRONG : WARNING;

function createUseRow(use: LockUse): Row {
  const [label, icon] = ROLES[use.role];
  const { place, folder, ...link } = linkTo(
    use,
    use.problems.map(({ message }) => message),
  );
  // The folder comes last, because a narrow side bar cuts off the end.
  return {
    ...link,
    label,
    description: `${place} ${folder}`,
    iconPath: use.problems.length > 0 ? iconOf(use.problems) : new ThemeIcon(icon),
  };
}

function createNoteRow(note: Note, iconPath: ThemeIcon): Row {
  const { place, tooltip, command } = linkTo(note, [note.message]);
  return { label: place, description: note.message, iconPath, tooltip, command };
}

const listAdviceRows = (advice: string | null): Row[] =>
  advice === null ? [] : [{ label: advice, tooltip: advice, iconPath: new ThemeIcon('lightbulb') }];

const STATUSES: Partial<Record<ObligationEntry['status'], [label: string, icon: ThemeIcon]>> = {
  assumed: [l10n.t('assumed'), new ThemeIcon('info')],
  notShown: [l10n.t('cannot tell'), UNDECIDED],
  suppressed: VERDICTS.suppressed,
};

/** What an obligation rests on stands below it, and is open where the user has to act. */
function createObligationRow({ title, status, notes, remedy }: ObligationEntry): Row {
  const isOpen = status === 'notShown';
  const children: Row[] = [
    ...notes.map((note) => (isOpen ? createNoteRow(note, UNDECIDED) : createBasisRow(note))),
    ...listAdviceRows(remedy),
  ];
  const [description, iconPath] = STATUSES[status] ?? [l10n.t('shown'), new ThemeIcon('check')];
  return {
    label: title,
    description,
    iconPath,
    tooltip: [title, ...notes.map(({ message }) => message)].join('\n'),
    ...(children.length > 0 && { collapsibleState: isOpen ? Expanded : Collapsed, children }),
  };
}

function createBasisRow(basis: LockEntry['basis'][number]): Row {
  const { place, tooltip, command } = linkTo(basis, [basis.message]);
  const iconPath = new ThemeIcon(basis.isAssumption ? 'info' : 'check');
  return { label: basis.message, description: place, iconPath, tooltip, command };
}

function linkTo({ uri, range: { start, end } }: Location, details: readonly string[]) {
  const file = Uri.parse(uri);
  const path = `${workspace.asRelativePath(file)}:${start.line + 1}`;
  const { dir, base } = posix.parse(path);
  const selection = new Range(start.line, start.character, end.line, end.character);
  const command = { command: 'vscode.open', title: path, arguments: [file, { selection }] };
  return { place: base, folder: dir, tooltip: [path, ...details].join('\n'), command };
}
