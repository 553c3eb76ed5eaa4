/** Removes the variables and constants that a fix leaves unused. Go does not compile an unused variable. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../result.js';
import { assignedValue, binderOf, findDefinitions, isFileLocal, listVariables } from './bindings.js';
import { obstacleAt, type Dialect } from './dialect.js';
import { isReplaced, removeStatement, staysInUse, withLeadingComments } from './edits.js';
import { enclosingFunction, isLiteral, isPure, scopeOf } from './nodes.js';

export function removeDeadVariables(edits: readonly Edit[], dialect: Dialect): Edit[] {
  const dropped = listVariables(dialect.source.root).filter(
    (each) => each.text !== '_' && isReplaced(each, edits),
  );
  for (const variable of dropped) {
    const declaration = findDeadDeclaration(variable, edits, dialect);
    if (declaration) return removeDeadVariables([...edits, removeDocumented(declaration)], dialect);
  }
  return [...edits];
}

/** A comment above a constant describes only that constant. */
function removeDocumented(declaration: Syntax): Edit {
  const above = declaration.previousNamedSibling;
  const isDocumented =
    above &&
    !enclosingFunction(declaration) &&
    withLeadingComments(declaration).id === above.id &&
    above.text.startsWith('/**');
  return removeStatement(declaration, isDocumented ? above : declaration);
}

function findDeadDeclaration(variable: Syntax, edits: readonly Edit[], dialect: Dialect): Syntax | null {
  const { source } = dialect;
  const isLocal =
    !!enclosingFunction(variable) && findDefinitions(variable.text, scopeOf(variable)).length > 0;
  const mentions = (isLocal ? scopeOf(variable) : source.root)
    .descendantsOfType('identifier')
    .filter(({ text }) => text === variable.text);
  if (
    staysInUse(
      variable.text,
      mentions.filter((each) => !binderOf(each)),
      edits,
    )
  )
    return null;
  const [definition, other] = mentions.filter((each) => !isReplaced(each, edits));
  const binder = definition && binderOf(definition);
  if (!binder || binder.type.includes('parameter')) return null;
  const value = assignedValue(definition);
  const declaration = binder.type === 'short_var_declaration' ? binder : binder.parent;
  if (
    value &&
    isPure(value) &&
    !other &&
    declaration &&
    !binder.type.startsWith('assignment_') &&
    listVariables(declaration).filter(binderOf).length === 1
  )
    return isLocal || (isLiteral(value) && isFileLocal(definition, dialect)) ? declaration : null;
  if (isLocal && source.path.endsWith('.go')) throw obstacleAt(source, 'unusedVariable', definition);
  return null;
}
