/** Applies the steps of a repair as they are printed, and judges the result with a scope analysis of its own. */
import assert from 'node:assert/strict';
import { analyze } from '@typescript-eslint/scope-manager';
import {
  groupDefects,
  joinByRepair,
  parse,
  type Finding,
  type Lock,
  type Project,
  type Repair,
} from 'eslint-plugin-lockproof/project';

type Range = readonly [number, number];

interface Pasted {
  readonly range: Range;
  readonly code: string;
  readonly old: string;
}

const isScript = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);
const isWithin = ([start, end]: Range, [from, to]: Range): boolean => from <= start && end <= to;
const isComment = (code: string): boolean => /^(?:\/\/|#) [^…]/.test(code);

/** A file with a repair's code at its places, and where that code stands afterwards. */
function applySteps({ steps }: Repair, path: string, before: string): { after: string; pasted: Pasted[] } {
  const start = /^#!.*\n/.exec(before)?.[0].length ?? 0;
  const edits = steps.flatMap(({ places, header, code }) => {
    const ranges = places.filter((place) => place.path === path).map(({ range }) => range);
    const pasted = isComment(code) ? '' : code;
    return [
      ...(header && ranges.length > 0 ? [{ range: [start, start] as Range, code: `${header}\n` }] : []),
      ...ranges.flatMap((range) =>
        pasted ? { range, code: range[0] === range[1] ? `${pasted}\n` : pasted } : [],
      ),
    ];
  });
  const pasted: Pasted[] = [];
  let [after, offset] = ['', 0];
  for (const { range, code } of edits.sort((a, b) => a.range[0] - b.range[0] || a.range[1] - b.range[1])) {
    after += before.slice(offset, range[0]);
    pasted.push({ range: [after.length, after.length + code.length], code, old: before.slice(...range) });
    after += code;
    offset = Math.max(offset, range[1]);
  }
  return { after: after + before.slice(offset), pasted };
}

const analyzeScopes = (path: string, text: string) =>
  analyze(parse(path, text), { sourceType: 'module', lib: [] });

const listUnresolved = (scopes: ReturnType<typeof analyze>) =>
  (scopes.globalScope?.through ?? []).map(({ identifier }) => identifier);

/** The numbers of a script call and of a change of units. Any other has to be the user's. */
const OWN_NUMBERS = ['0', '1', '2', '3', '16', '1000'];

function listFaultsIn(repair: Repair, path: string, before: string): string[] {
  const { after, pasted } = applySteps(repair, path, before);
  if (pasted.length === 0) return [];
  const findPasted = ({ range }: { range: Range }) => pasted.find((one) => isWithin(range, one.range));
  const scopes = analyzeScopes(path, after);
  // A case may use globals that it does not declare.
  const known = new Set(listUnresolved(analyzeScopes(path, before)).map(({ name }) => name));
  const unresolved = listUnresolved(scopes).filter(
    ({ name }) => !known.has(name) && !(name in globalThis) && name !== 'require',
  );
  const colliding = scopes.scopes
    .flatMap(({ variables }) => variables)
    .filter(({ name, identifiers, references }) => {
      const isNew = identifiers.some((identifier) => findPasted(identifier)?.old.includes(name) === false);
      return (
        isNew && (identifiers.length > 1 || references.some(({ identifier }) => !findPasted(identifier)))
      );
    });
  const numbers = pasted.flatMap(({ code }) => code.match(/(?<![\w$])\d[\d_]*\b/g) ?? []);
  const repeated = pasted.filter(
    ({ code, old }) => code === old || (/^import |require\(/.test(code) && before.includes(code)),
  );
  return [
    ...unresolved.map(({ name }) => `\`${name}\` is not in scope`),
    ...colliding.map(({ name }) => `\`${name}\` collides with another name`),
    ...numbers.flatMap((number) =>
      OWN_NUMBERS.includes(number) || before.includes(number) ? [] : `${number} is a computed value`,
    ),
    ...repeated.map(({ code }) => `${code} is there already`),
  ];
}

/** A step that stores a new value would break each comparison with the old one. */
function listBrokenComparisons({ steps }: Repair, locks: readonly Lock[]): string[] {
  if (!steps.some(({ text }) => text.startsWith('Store `'))) return [];
  return locks
    .flatMap(({ uses }) => uses)
    .filter(({ role }) => role === 'compareOwner')
    .map(({ line }) => `line ${line} still compares the old value`);
}

interface Advice {
  readonly repair: Repair;
  readonly finding: Finding;
  readonly faults: readonly string[];
}

/** The repairs that `check` prints for findings without a fix. */
function listAdvice(project: Project, findings: readonly Finding[], locks: readonly Lock[]): Advice[] {
  return joinByRepair(groupDefects(findings, locks)).flatMap((defect) => {
    const repair = project.describeRepair(defect, 'en');
    if (!repair) return [];
    const paths = new Set(
      repair.steps.flatMap(({ places }) => places.map(({ path }) => path)).filter(isScript),
    );
    const faults = [...paths].flatMap((path) => listFaultsIn(repair, path, project.read(path)?.text ?? ''));
    return {
      repair,
      finding: defect.findings[0],
      faults: [...faults, ...listBrokenComparisons(repair, defect.locks)],
    };
  });
}

export function expectRightAdvice(
  project: Project,
  findings: readonly Finding[],
  locks: readonly Lock[],
): void {
  for (const { repair, faults } of listAdvice(project, findings, locks))
    assert.deepEqual(faults, [], `${faults.join('; ')}\n${JSON.stringify(repair.steps, null, 2)}`);
}
