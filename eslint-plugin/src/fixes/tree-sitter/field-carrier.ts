/** The carrier `field`: the token lives in an object that stands for one acquisition. */
import type { Node as Syntax } from 'web-tree-sitter';
import { closest, contains, field } from '../../frontends/syntax.ts';
import { assignedValue, findDefinitions, isFileLocal, listOtherFiles } from './bindings.ts';
import type { CarrierStrategy } from './carriers.ts';
import type { Source } from './dialect.ts';
import { insertBefore, replace } from './edits.ts';
import { enclosingClass, findMentions, listStatements, nameOf, scopeOf } from './nodes.ts';
import type { LockSyntax, OwnerAction } from './uses.ts';
import { isReplaceable, isTokenPosition } from './values.ts';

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

/** The value that a mention of a field assigns, also in a Go struct literal. */
function writtenValue(mention: Syntax): Syntax | null {
  const element = mention.parent?.parent;
  if (element?.type === 'keyed_element' && element.startIndex === mention.startIndex)
    return element.lastNamedChild?.firstNamedChild ?? null;
  return assignedValue(mention.previousSibling?.text === '.' && mention.parent ? mention.parent : mention);
}

const isInitializer = (value: Syntax): boolean =>
  closest(value, ['constructor_declaration', 'field_declaration', 'keyed_element']) !== null ||
  nameOf(scopeOf(value)) === '__init__';

/** True if key and token are fields of one object, and only its constructor sets the token. */
export function isLockObjectField(value: Syntax, { acquires, actions }: LockSyntax): boolean {
  const name = fieldName(value);
  if (name === null || !acquires.every(({ key }) => fieldName(key))) return false;
  const writes = findMentions(name, value.tree.rootNode).flatMap((mention) => writtenValue(mention) ?? []);
  const seesField = ({ call }: OwnerAction): boolean =>
    ownerOf(call) === ownerOf(value) && findDefinitions(value.text, scopeOf(call)).length === 0;
  return writes.length > 0 && writes.every(isInitializer) && actions.every(seesField);
}

export const carryInField: CarrierStrategy = (...args) =>
  replaceTimestamp(...args) ?? addContextManagerField(...args);

/** A timestamp that the constructor sets already ties the lock to the object; a random token only avoids collisions. */
const replaceTimestamp: CarrierStrategy = (lock, dialect, writer) => {
  const { value } = lock;
  if (!value || dialect.lock.token.weak !== 'clock' || !isLockObjectField(value, lock)) return null;
  const [mention, other] = findMentions(fieldName(value) ?? '', dialect.root).filter(
    (each) => !isTokenPosition(each, lock) && (writtenValue(each) ?? !closest(each, ['field_declaration'])),
  );
  const initial = mention && !other ? writtenValue(mention) : null;
  if (!mention || !initial || !isReplaceable(initial, dialect) || !isFileLocal(mention, dialect)) return null;
  const isBlind = lock.actions.some(({ command, check }) => command && !check);
  return {
    stored: value.text,
    edits: [replace(initial, writer.newToken(initial))],
    caveats: isBlind ? [{ change: 'sameObject' }] : [],
  };
};

/** A Python class that acquires in `__enter__`, releases in `__exit__`, and is only used as `with Lock(…)`. */
const addContextManagerField: CarrierStrategy = ({ acquires, actions }, source, writer) => {
  const [acquire, other] = acquires;
  const type = acquire && enclosingClass(acquire.call);
  if (!type || other || type.parent?.type === 'decorated_definition' || field(type, 'superclasses'))
    return null;
  const isIn = (method: RegExp, call: Syntax): boolean =>
    contains(type, call) && method.test(nameOf(scopeOf(call)));
  if (!isIn(/^__a?enter__$/, acquire.call) || !actions.every(({ call }) => isIn(/^__a?exit__$/, call)))
    return null;
  if (/\b(?:__slots__|_token)\b/.test(type.text) || !isOnlyEntered(ownerOf(acquire.call) ?? '', source))
    return null;
  const first = listStatements(field(scopeOf(acquire.call), 'body')).find(
    (each) => each.firstNamedChild?.type !== 'string',
  );
  const stored = 'self._token';
  return first ? { stored, edits: [insertBefore(first, `${stored} = ${writer.newToken(first)}`)] } : null;
};

function isOnlyEntered(className: string, source: Source): boolean {
  const { project } = source.file;
  const others = listOtherFiles(className, '.py', source).map((each) =>
    source.parse(project.textOf(each) ?? ''),
  );
  const isDeclaration = ({ parent }: Syntax): boolean =>
    parent?.type === 'class_definition' || parent?.parent?.type === 'import_from_statement';
  const uses = [source.root, ...others]
    .flatMap((each) => findMentions(className, each))
    .filter((each) => !isDeclaration(each) && !closest(each, ['type']));
  const isEntered = (use: Syntax): boolean => closest(use, ['with_item'])?.startIndex === use.startIndex;
  return project.isIndexComplete() && uses.length > 0 && uses.every(isEntered);
}
