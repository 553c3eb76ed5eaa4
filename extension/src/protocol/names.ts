/** The source of each diagnostic, and the prefix of rules, commands and settings. */
export const LOCKPROOF = 'lockproof';

/** The code action kind that users name in `editor.codeActionsOnSave`. */
export const FIX_ALL = 'source.fixAll.lockproof';

/** The kind of the quick fix "Not a lock", which no other extension offers. */
export const NOT_A_LOCK = 'quickfix.notALock';

/** Commands of the extension. Their arguments are a URI, a position and optionally a finding's id. */
export const SHOW_RACE = 'lockproof.showRace';
/** Opens the same panel, with the repair by hand before the race. */
export const SHOW_REPAIR = 'lockproof.showRepair';
export const FIX_FINDING = 'lockproof.fixFinding';

/** Installs the runtime, and then fixes a finding. Its argument is the finding's `FindingParams`. */
export const ADD_RUNTIME = 'lockproof.addRuntime';

/** Plans the fixes that the menu has left out, and lets the user choose one. Its argument is the finding's `FindingParams`. */
export const CHOOSE_FIX = 'lockproof.chooseFix';

/** Runs an action's command, and then applies its edit. Its arguments are those two. */
export const REVIEW_FIX = 'lockproof.reviewFix';

/** The extension's command "Fix All in File". */
export const FIX_FILE = 'lockproof.fixAll';

/** The server's command that fixes a helper's locks one after another. Its argument is the `FindingParams` of the helper's finding. */
export const FIX_LOCKS = 'lockproof.fixLocksOfHelper';

/** The server's command for actions that edit nothing. It shows a message and offers to open related files. */
export const EXPLAIN = 'lockproof.explain';

/** Splits a step's text at its code spans, which get the odd indexes and keep their backticks. */
export const splitAtCode = (text: string): string[] => text.split(/(`[^`\n]*`)/);

/** A file's name, with as many folders as tell it from the other paths. */
export function nameAmong(path: string, paths: readonly string[]): string {
  const endOf = (whole: string, count: number): string => whole.split(/[\\/]/).slice(-count).join('/');
  const others = paths.filter((other) => endOf(other, Infinity) !== endOf(path, Infinity));
  let count = 1;
  while (others.some((other) => endOf(other, count) === endOf(path, count))) count++;
  return endOf(path, count);
}

export const withoutPrefix = (rule: string): string => rule.replace(`${LOCKPROOF}/`, '');

/** A notification would turn `[text](target)` in a file's name or a program's output into a link. */
export const withoutLinks = (message: string): string => message.replaceAll('](', '] (');

/** Encodes parentheses too, which would end a Markdown link. */
export const encodeLink = (uri: string): string => uri.replaceAll('(', '%28').replaceAll(')', '%29');

export const commandLink = (command: string, ...args: unknown[]): string =>
  encodeLink(`command:${command}?${encodeURIComponent(JSON.stringify(args).replaceAll('%', '\\u0025'))}`);
