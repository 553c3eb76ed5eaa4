/** The carrier `field`: the token lives in an object that stands for one acquisition. */
import type { Node as Syntax } from 'web-tree-sitter';
import { closest, contains, field } from '../../frontends/syntax.js';
import { assignedValue, findDefinitions, isFileLocal } from './bindings.js';
import type { CarrierStrategy } from './carriers.js';
import type { Source } from './dialect.js';
import { insertBefore, replace } from './edits.js';
import { enclosingClass, listStatements, scopeOf } from './nodes.js';
import type { LockSyntax } from './uses.js';
import { isReplaceable, isTokenPosition, storedValue } from './values.js';

/** The class or Go receiver that `self`, `this` or the receiver's name refers to at a node. */
function ownerOf(node: Syntax): string | undefined {
  const type = enclosingClass(node);
  return (type ? field(type, 'name') : field(scopeOf(node), 'receiver'))?.text;
}

/** The field's name in `self.key`, `this.key`, `l.key` or Java's bare `key`. */
function fieldName(node: Syntax): string | null {
  const [, object, name] = /^(?:(\w+)\.)?(\w+)$/.exec(node.text) ?? [];
  if (name === undefined) return null;
  if (object === undefined)
    return closest(node, ['class_body']) && findDefinitions(name, scopeOf(node)).length === 0 ? name : null;
  return /^(?:self|this)$/.test(object) || ownerOf(node)?.startsWith(`(${object} `) ? name : null;
}

const findMentions = (name: string, root: Syntax): Syntax[] =>
  root.descendantsOfType(['identifier', 'field_identifier']).filter(({ text }) => text === name);

/** The value that a mention of a field assigns, also in a Go struct literal. */
function writtenValue(mention: Syntax): Syntax | null {
  const element = mention.parent?.parent;
  if (element?.type === 'keyed_element' && element.startIndex === mention.startIndex)
    return element.lastNamedChild?.firstNamedChild ?? null;
  return assignedValue(mention.previousSibling?.text === '.' && mention.parent ? mention.parent : mention);
}

const isInitializer = (value: Syntax): boolean =>
  closest(value, ['constructor_declaration', 'field_declaration', 'keyed_element']) !== null ||
  field(scopeOf(value), 'name')?.text === '__init__';

/** True if key and token are fields of one object, and only its constructor sets the token. */
export function isLockObjectField(value: Syntax, { acquires, actions }: LockSyntax): boolean {
  const name = fieldName(value);
  if (name === null || !acquires.every(({ key }) => fieldName(key))) return false;
  const writes = findMentions(name, value.tree.rootNode).flatMap((mention) => writtenValue(mention) ?? []);
  return (
    writes.length > 0 &&
    writes.every(isInitializer) &&
    actions.every(
      ({ call }) =>
        ownerOf(call) === ownerOf(value) && findDefinitions(value.text, scopeOf(call)).length === 0,
    )
  );
}

export const carryInField: CarrierStrategy = (...args) =>
  replaceTimestamp(...args) ?? addContextManagerField(...args);

/** A timestamp that the constructor sets already ties the lock to the object; a random token only avoids collisions. */
const replaceTimestamp: CarrierStrategy = (lock, dialect, writer) => {
  const { source } = dialect;
  const value = storedValue(lock);
  if (!value || source.lock.token.weak !== 'clock' || !isLockObjectField(value, lock)) return null;
  const [mention, other] = findMentions(fieldName(value) ?? '', source.root).filter(
    (each) => !isTokenPosition(each, lock) && (writtenValue(each) ?? !closest(each, ['field_declaration'])),
  );
  const initial = mention && !other ? writtenValue(mention) : null;
  if (!mention || !initial || !isReplaceable(initial, dialect) || !isFileLocal(mention, dialect)) return null;
  const isBlind = lock.actions.some(({ command, check }) => command && !check);
  return {
    at: () => value.text,
    stored: value.text,
    edits: [replace(initial, writer.newToken(initial))],
    caveats: isBlind ? [{ change: 'sameObject' }] : [],
  };
};

/** A Python class that acquires in `__enter__`, releases in `__exit__`, and is only used as `with Lock(…)`. */
const addContextManagerField: CarrierStrategy = ({ acquires, actions }, { source }, writer) => {
  const [acquire, other] = acquires;
  const type = acquire && enclosingClass(acquire.call);
  if (!type || other || type.parent?.type === 'decorated_definition' || field(type, 'superclasses'))
    return null;
  const isIn = (method: RegExp, call: Syntax): boolean =>
    contains(type, call) && method.test(field(scopeOf(call), 'name')?.text ?? '');
  if (!isIn(/^__a?enter__$/, acquire.call) || !actions.every(({ call }) => isIn(/^__a?exit__$/, call)))
    return null;
  if (/\b(?:__slots__|_token)\b/.test(type.text) || !isOnlyEntered(ownerOf(acquire.call) ?? '', source))
    return null;
  const first = listStatements(field(scopeOf(acquire.call), 'body')).find(
    (each) => each.firstNamedChild?.type !== 'string',
  );
  const token = 'self._token';
  return first
    ? { at: () => token, stored: token, edits: [insertBefore(first, `${token} = ${writer.newToken(first)}`)] }
    : null;
};

function isOnlyEntered(className: string, { file: { project }, path, root, parse }: Source): boolean {
  const others = project
    .filesContaining(className)
    .filter((each) => each !== path && each.endsWith('.py') && !project.isTest(each));
  const uses = [root, ...others.map((each) => parse(project.textOf(each) ?? ''))]
    .flatMap((each) => findMentions(className, each))
    .filter(
      (each) =>
        each.parent?.type !== 'class_definition' &&
        !closest(each, ['type']) &&
        each.parent?.parent?.type !== 'import_from_statement',
    );
  return (
    project.isIndexComplete() &&
    uses.length > 0 &&
    uses.every((each) => closest(each, ['with_item'])?.startIndex === each.startIndex)
  );
}
