/** Makes mutants of a program, each with one blind edit. */
import { ParseError } from 'eslint-plugin-lockproof/project';
import type { Files } from '../seeds.ts';
import { applyEdit, Source, type Edit } from '../source.ts';
import { collectVocabulary, JAVASCRIPT_OPERATORS } from './javascript.ts';
import { LUA_OPERATORS } from './lua.ts';

export interface Mutant {
  /** The edit in one line: `main.js, remove keyword: 7:3 «await» → «»`. */
  readonly title: string;
  readonly files: Files;
}

const OPERATORS = Object.entries({ ...JAVASCRIPT_OPERATORS, ...LUA_OPERATORS });

/**
 * Yields all distinct mutants. The operators take turns, because some have a hundred times as many edits as others.
 *
 * @param rank orders the edits of an operator by their titles
 */
export function* generateMutants(files: Files, rank: (title: string) => number): Generator<Mutant> {
  const sources = Object.entries(files).map(([name, text]) => new Source(name, text));
  const vocabulary = collectVocabulary(sources);
  const queues = OPERATORS.map(([operator, listEdits]) =>
    sources
      .flatMap((source) =>
        source.nodes
          .flatMap((node) => listEdits(node, source, vocabulary))
          .map((edit) => ({ source, edit, title: describeEdit(operator, source, edit) })),
      )
      .map((candidate) => ({ ...candidate, order: rank(candidate.title) }))
      .sort((a, b) => a.order - b.order),
  );
  const seen = new Set(Object.values(files));
  while (queues.some((queue) => queue.length > 0))
    for (const queue of queues)
      for (let next = queue.pop(); next; next = queue.pop()) {
        const { source, edit, title } = next;
        const text = applyEdit(source.text, edit);
        if (seen.has(text) || !isValid(source, text)) continue;
        seen.add(text);
        yield { title, files: { ...files, [source.name]: text } };
        break;
      }
}

/** False for a syntax error or a variable that is out of its scope, which any editor would show. */
function isValid(original: Source, text: string): boolean {
  const known = [...original.listGlobals(), 'undefined', 'JSON', 'Number'];
  try {
    return new Source(original.name, text).listGlobals().every((name) => known.includes(name));
  } catch (error) {
    if (error instanceof ParseError) return false;
    throw error;
  }
}

const MAX_QUOTE_LENGTH = 50;

function describeEdit(operator: string, source: Source, edit: Edit): string {
  const quote = (text: string): string =>
    `«${text.replaceAll(/\s+/g, ' ').trim().slice(0, MAX_QUOTE_LENGTH)}»`;
  const splices = edit.map((splice) => {
    const lines = source.text.slice(0, splice.range[0]).split('\n');
    const place = `${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}`;
    return `${place} ${quote(source.textOf(splice))} → ${quote(splice.text)}`;
  });
  return `${source.name}, ${operator}: ${splices.join(', ')}`;
}
