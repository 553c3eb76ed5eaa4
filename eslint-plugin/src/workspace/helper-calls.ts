/** Text heuristics for calls that are shaped like the use of a lock helper. They run on every file, so nothing is parsed or resolved. */

const IMPORT =
  /\b(?:import|export|const|let|var)\s([\w\s$*{},:]{1,2000}?)(?:from\s*|=\s*(?:require|await import)\(\s*)['"]([^'"\n]+)['"]/g;

/** The call with which a `finally` block starts. Without arguments or `await`, it is a timer's or a stream's. */
const CLEANUP_CALL =
  /finally\s*\{\s*(?:if ?\(\w+\)[\s{]*)?(?:await ([\w$.]+)\(|(?:void )?([\w$.]+)\((?!\)))/g;
/** `acquireLock(…)`, `locks.tryJobLock(…)` */
const NAMED_ACQUIRE =
  /Lock\((?<=([\w$.]{0,80}\b(?:ac?quire|try|take|obtain|grab|claim|get|set)\w{0,40}Lock)\()/g;
/** An awaited call whose result is discarded, with its first argument. */
const AWAITED_STATEMENT = /await (?<=[\n;{}][ \t]{0,40}await )([\w$.]+)\(([\w$'"`][^,()\n]{0,80})/g;
/** Matches the text before a call's parenthesis: `if (!(await callee`, or `result = await callee`. */
const RESULT_USE = /(?<=(?:(?:if|while) ?\([!(]{0,4}|\b([\w$]{1,80}) ?= ?)(?:await )?([\w$.]{1,80}))/y;

const RELEASE_COMMAND = /\.(?:del|unlink)$/;

const MAX_SECTION_CHARS = 4_000;
const STATEMENT_CHARS = 160;

/** The specifiers of the modules whose functions or classes the text may use to acquire or release a lock. */
export function listHelperImports(text: string): string[] {
  if (!/await |finally/.test(text)) return [];
  const callees = [
    ...Array.from(text.matchAll(CLEANUP_CALL), ([, awaited, other]) => awaited ?? other ?? ''),
    ...Array.from(text.matchAll(NAMED_ACQUIRE), ([, callee = '']) => callee),
    ...listPairedCalls(text),
  ];
  if (callees.length === 0) return [];
  return listImportsOf(
    text,
    new Set([...new Set(callees)].flatMap((callee) => bindingsBehind(callee, text))),
  );
}

/** The specifiers of the imports that bind one of these names. */
export const listImportsOf = (text: string, bindings: ReadonlySet<string>): string[] =>
  [...text.matchAll(IMPORT)].flatMap(([, names = '', specifier = '']) =>
    names.split(/[^\w$]+/).some((name) => name && bindings.has(name)) ? specifier : [],
  );

const receiverOf = (callee: string): string => callee.slice(0, callee.lastIndexOf('.') + 1);

/** Finds the `vacate` of `if (!(await claim(id))) return; … await vacate(id)`, or the `claim` if the release is a Redis command. */
function* listPairedCalls(text: string): Generator<string> {
  for (const { 1: release = '', 2: argument = '', index } of text.matchAll(AWAITED_STATEMENT)) {
    const section = text.slice(Math.max(index - MAX_SECTION_CHARS, 0), index);
    const start = `(${argument}`;
    for (let at = section.indexOf(start); at >= 0; at = section.indexOf(start, at + 1)) {
      const acquire = testedCalleeAt(section, at);
      if (!acquire || acquire === release) continue;
      if (RELEASE_COMMAND.test(release)) yield acquire;
      if (receiverOf(acquire) === receiverOf(release)) yield release;
    }
  }
}

/** The callee before a parenthesis, if a condition tests its result at once. */
function testedCalleeAt(text: string, parenthesis: number): string | undefined {
  RESULT_USE.lastIndex = parenthesis;
  const [, result, callee] = RESULT_USE.exec(text) ?? [];
  const next = text.slice(parenthesis, parenthesis + STATEMENT_CHARS);
  return !result || next.includes(`(!${result})`) || next.includes(`if (${result})`) ? callee : undefined;
}

/** For `this.berths.claim`, `berths` and the class of `berths: Berths` or `berths = new Berths()`. */
function bindingsBehind(callee: string, text: string): string[] {
  const [root = '', method] = callee.replace(/^this\./, '').split('.');
  if (!method || !/^\w+$/.test(root)) return [root];
  return [root, new RegExp(String.raw`\b${root}(?:!?: ?| ?= ?new )([A-Z]\w*)`).exec(text)?.[1] ?? root];
}
