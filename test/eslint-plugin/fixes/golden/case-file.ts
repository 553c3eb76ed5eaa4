/**
 * Reads a golden case: a header of `name: value` lines and `#` comments, the project's files below `-- path --` lines,
 * and the expected result from the first `== section ==` line on. CONTRIBUTING.md describes the header.
 */
import { readTxtar } from '../../../../scripts/quality/txtar.ts';
import type { Files } from '../../../support/project.ts';
import type { FixOptions } from '../fix-project.ts';

const OUTCOMES = ['fixed', 'partly fixed', 'unchanged', 'no finding'] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface GoldenCase {
  /** The text above the expected result, which an update keeps. */
  readonly input: string;
  readonly files: Files;
  readonly outcome: Outcome;
  readonly options: FixOptions;
  /** Local names that the result rightly depends on. */
  readonly keepNames: readonly string[];
}

const FIELDS = ['expect', 'apply', 'only', 'keep-names', 'line-ends'] as const;
type Field = (typeof FIELDS)[number];

export function readCase(text: string): GoldenCase {
  const [input = ''] = text.split(/^== \w+ ==$/m);
  const { header, files } = readTxtar(input);
  const fields = readHeader(header);
  const choose = <T extends string>(field: Field, choices: readonly T[], fallback?: T): T =>
    oneOf(fields.get(field) ?? fallback, choices, field);
  const lineEnd = choose('line-ends', ['lf', 'crlf'], 'lf') === 'lf' ? '\n' : '\r\n';
  const texts = Object.entries(files).map(([name, text]) => [name, text.replaceAll('\n', lineEnd)] as const);
  return {
    input,
    files: Object.fromEntries(texts),
    outcome: choose('expect', OUTCOMES),
    options: {
      apply: choose('apply', ['safe', 'unsafe', 'alternative'], 'safe'),
      only: fields.get('only')?.split(' '),
    },
    keepNames: fields.get('keep-names')?.split(' ') ?? [],
  };
}

function readHeader(header: string): Map<Field, string> {
  const lines = header.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(
    lines.map((line) => {
      const [name, value = ''] = line.split(': ');
      return [oneOf(name, FIELDS, 'A header field'), value];
    }),
  );
}

function oneOf<T extends string>(given: string | undefined, choices: readonly T[], subject: string): T {
  const choice = choices.find((each) => each === given);
  if (!choice) throw new Error(`${subject} must be one of ${choices.join(', ')}, not ${given ?? 'missing'}`);
  return choice;
}
