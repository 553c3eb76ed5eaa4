/** Selects the imports that the engine executes. This is a heuristic: what a skipped module exports is unknown to the run. */
import { codeOf } from '../../frontends/parse/components.ts';
import { SENDS_ACQUIRE } from '../../workspace/prefilter.ts';
import { defineFact } from '../../workspace/text-facts.ts';
import type { Model } from '../interfaces.ts';

/** Code that may lead to Redis, or hold the constants, tables and re-exports that keys and tokens come from. */
const RELEVANT_IMPORT =
  /lock|mutex|lease|leader|redis|valkey|\.lua\b|\bnx\b|django\.core\.cache|^exports\.[\w$]+\s*=\s*['"`{]|\bexport\s+(?:\*|\{[^}]*\}\s*from|enum\b|const\s+[\w$]+\s*(?::[^=]*)?=\s*['"`{])|^(?:export )?const .*= new (?:Weak)?(?:Map|Set)\b/im;

const MAX_UTILITY_CHARS = 4_000;

/** A small module also counts if it may build a key, a token or an outcome such as `{ ok: true }`, or delete a key or a pattern. */
const RELEVANT_UTILITY = [
  // A guard such as `ensure(isHeld)`, and a wrapper that turns a rejection into a value.
  /\((\w+)\b[^()]{0,80}\)[^;]{0,80}\{\s*if\s*\(!\1\)[\s{]*(?:throw|console)\b/,
  /\bcatch\s*\((\w+)\b[^()]*\)\s*\{\s*return\s*[[{][^;]{0,40}\b\1\b/,
  /(?:\breturn|=>|(?<![=!])=)\s*['"`]|Date\.now|Temporal\.Now|process\.pid|hostname|random|uuid/i,
  /(?:\breturn|=>)\s*\(?\{\s*\w+:\s*true\b/,
  /\.(?:del|unlink)\(|:\*['"`]/,
];

const MAX_GENERATOR_CHARS = 20_000;

/** A larger collection of utilities counts if it has a generator of random values and does no I/O. */
const IS_UTILITY = defineFact('isUtility', (text, path) => {
  const code = codeOf(text, path);
  return (
    code.length <= MAX_UTILITY_CHARS ||
    (code.length <= MAX_GENERATOR_CHARS &&
      /random(?:Bytes|UUID)|getRandomValues/.test(code) &&
      !code.includes('await '))
  );
});

const LOOKS_RELEVANT = defineFact('looksRelevant', (text, path) => {
  const code = codeOf(text, path);
  return (
    (code.length <= MAX_UTILITY_CHARS && RELEVANT_UTILITY.some((sign) => sign.test(code))) ||
    RELEVANT_IMPORT.test(code) ||
    listsConstant(code)
  );
});

/** True for `const KINDS = { … }` with `export { KINDS }` or `module.exports = { KINDS }` further down. */
function listsConstant(code: string): boolean {
  const listed = /^(?:export|module\.exports =) \{[^}]*/m.exec(code)?.[0].match(/\b[A-Z][A-Z\d_]+\b/g) ?? [];
  return listed.some((name) => new RegExp(`^const ${name}\\b[^=\\n]*=\\s*['"\`{]`, 'm').test(code));
}

export function isWorthExecuting(model: Model, importer: string, path: string): boolean {
  const { index } = model.workspace;
  if (index.read(path, LOOKS_RELEVANT) || model.helpers.exportedBy(path).length > 0) return true;
  // A module that acquires may pass its key or value through any of its utilities.
  return index.passes(importer, SENDS_ACQUIRE) && index.read(path, IS_UTILITY);
}
