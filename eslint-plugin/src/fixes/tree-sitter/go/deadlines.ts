/** A release function that takes a context serves all its callers, so detaching the context inside it changes each of them. */
import type { Node as Syntax } from 'web-tree-sitter';
import { isNeverCancelled, usesRequestContext } from '../../../frontends/go/contexts.ts';
import { resolveValue } from '../../../frontends/go/definitions.ts';
import type { GoFile } from '../../../frontends/go/file.ts';
import { argumentsOf, contains, field } from '../../../frontends/syntax.ts';
import { pointAt } from '../../../project/key-search/mentions.ts';
import type { Span } from '../../../support/types.ts';
import { findDefinitions, listOtherFiles } from '../bindings.ts';
import { spanOf, type Source } from '../dialect.ts';
import { callOf, findMentions, scopeOf } from '../nodes.ts';

/** A use of the function around a release that may pass a context made for that release. Null if the context is no parameter. */
export function findCallerWithDeadline(
  release: Syntax,
  source: Source,
  file: GoFile,
  visited: readonly number[] = [],
): Span | null {
  const [context] = argumentsOf(release);
  if (!context || usesRequestContext(release, file)) return null;
  const scope = scopeOf(release);
  const [definition] = findDefinitions(resolveValue(context, file).text, scope);
  if (definition?.parent?.type !== 'parameter_declaration') return null;
  const name = field(scope, 'name');
  // The callers of a function literal cannot be listed by name.
  if (!name || !contains(field(scope, 'parameters') ?? name, definition)) return spanOf(source, definition);
  const hasNoOwnDeadline = (mention: Syntax): boolean => {
    const call = callOf(mention);
    if (!call) return false;
    if (usesRequestContext(call, file) || isNeverCancelled(call, file)) return true;
    if (visited.includes(call.id) || !forwardsParameter(call)) return false;
    return findCallerWithDeadline(call, source, file, [...visited, call.id]) === null;
  };
  const mention = findMentions(name.text, source.root).find(
    (each) => each.id !== name.id && !hasNoOwnDeadline(each),
  );
  if (mention) return spanOf(source, mention);
  const [elsewhere] = listOtherFiles(name.text, '.go', source).flatMap((path) =>
    pointAt(path, source.file.project.textOf(path)?.search(new RegExp(`\\b${name.text}\\(`)) ?? -1),
  );
  return elsewhere ?? (isImportable(name.text, source) ? spanOf(source, name) : null);
}

/** True if other modules, whose calls cannot be listed, can call this function or method. */
const isImportable = (name: string, { root }: Source): boolean =>
  /^\p{Lu}/u.test(name) && root.descendantsOfType('package_identifier')[0]?.text !== 'main';

/** The call passes on the context that its function was given, so that function's callers decide the deadline. */
function forwardsParameter(call: Syntax): boolean {
  const [context] = argumentsOf(call);
  const definitions = context ? findDefinitions(context.text, scopeOf(call)) : [];
  return definitions.length === 1 && definitions[0]?.parent?.type === 'parameter_declaration';
}
