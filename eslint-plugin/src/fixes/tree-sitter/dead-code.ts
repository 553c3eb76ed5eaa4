/** Removes the variables and constants that a fix leaves unused. Go does not compile an unused variable. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../result.ts';
import { assignedValue, binderOf, findDefinitions, isFileLocal, listVariables } from './bindings.ts';
import { obstacleAt, type Dialect } from './dialect.ts';
import { isReplaced, removeStatement, staysInUse, withLeadingComments } from './edits.ts';
import { enclosingFunction, findMentions, isLiteral, isPure, scopeOf } from './nodes.ts';

export function removeDeadVariables(edits: readonly Edit[], dialect: Dialect): Edit[] {
  const dropped = listVariables(dialect.root).filter((each) => each.text !== '_' && isReplaced(each, edits));
  for (const variable of dropped) {
    const declaration = findDeadDeclaration(variable, edits, dialect);
    if (declaration) return removeDeadVariables([...edits, removeDocumented(declaration)], dialect);
  }
  return [...edits];
}

/** A comment above a constant describes only that constant. */
function removeDocumented(declaration: Syntax): Edit {
  const first = withLeadingComments(declaration);
  const isDocumented = first.id === declaration.previousNamedSibling?.id && first.text.startsWith('/**');
  return removeStatement(declaration, isDocumented && !enclosingFunction(declaration) ? first : declaration);
}

function findDeadDeclaration(variable: Syntax, edits: readonly Edit[], dialect: Dialect): Syntax | null {
  const isLocal =
    !!enclosingFunction(variable) && findDefinitions(variable.text, scopeOf(variable)).length > 0;
  const mentions = findMentions(variable.text, isLocal ? scopeOf(variable) : dialect.root, ['identifier']);
  const reads = mentions.filter((each) => !binderOf(each));
  if (staysInUse(variable.text, reads, edits)) return null;
  const [definition, other] = mentions.filter((each) => !isReplaced(each, edits));
  const binder = definition && binderOf(definition);
  if (!binder || binder.type.includes('parameter')) return null;
  const value = assignedValue(definition);
  const declaration = binder.type === 'short_var_declaration' ? binder : binder.parent;
  const isOnlyDeclaration = !other && !binder.type.startsWith('assignment_');
  const declaresOneName = declaration && listVariables(declaration).filter(binderOf).length === 1;
  if (value && isPure(value) && isOnlyDeclaration && declaresOneName)
    return isLocal || (isLiteral(value) && isFileLocal(definition, dialect)) ? declaration : null;
  if (isLocal && dialect.path.endsWith('.go')) throw obstacleAt(dialect, 'unusedVariable', definition);
  return null;
}
