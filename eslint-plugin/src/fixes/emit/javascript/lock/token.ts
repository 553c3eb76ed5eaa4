/** The state of one attempt to give a lock a token. */
import { calleeName, objectProperty, unwrap } from '../../../../syntax/ast.js';
import { annotationOf } from '../../../../syntax/annotations.js';
import { resolve } from '../../../../syntax/values.js';
import type { Node } from '../../../../types.js';
import type { Caveat, DraftEdit, Span } from '../../../plan/draft.js';
import { definitionsOf, isEmptyValue } from '../flow/definitions.js';
import { conditionsOf, widenTest } from '../flow/replies.js';
import { evaluateString, identityOf } from '../flow/strings.js';
import { ancestorsOf, decline, nodesIn, sourceOf, textOf } from '../flow/workspace.js';
import { isPure } from '../text/dead-code.js';
import { Names } from '../text/names.js';
import type { Use } from './uses.js';

/** How one place names the token. */
export interface TokenRef {
  readonly text: string;
  readonly isNullable: boolean;
  readonly isString: boolean;
  /** True if it is a lease of the runtime, which also knows the client and the key. */
  readonly isLease?: boolean;
}

export class TokenPlan {
  readonly names = new Names();
  readonly refs = new Map<Use, TokenRef>();
  readonly edits: DraftEdit[] = [];
  readonly caveats: Caveat[] = [];
  /** Expressions that the edits drop, whose declarations may become dead code. */
  readonly replaced: Node[] = [];
  /** Functions whose parameters or result change. */
  readonly signatures: Span[] = [];
  /** By acquire call, the flag that says whether it succeeded. */
  readonly heldFlags = new Map<object, string>();
  /** Wrapper methods that have got an atomic copy. */
  readonly twins = new Set<object>();
  changesValue = false;
}

export const stringRef = (text: string, isNullable = false): TokenRef => ({
  text,
  isNullable,
  isString: true,
});

const RETURNS_STRING =
  /^(?:String|stringify|to\w*String|join|slice|substr(?:ing)?|randomUUID|uuid(?:v\d)?|v4|nanoid)$/i;

export function isString(node: Node | null): boolean {
  if (node?.type === 'BinaryExpression')
    return node.operator === '+' && (isString(node.left) || isString(node.right));
  if (node?.type === 'CallExpression') return RETURNS_STRING.test(calleeName(node) ?? '');
  return node?.type === 'TemplateLiteral' || (node?.type === 'Literal' && typeof node.value === 'string');
}

/** A reference to a token that the code already has. */
export function existingRef(
  node: Node,
  at: Node,
  text = node.type === 'Identifier' ? node.name : textOf(node),
): TokenRef {
  const annotation = annotationOf(sourceOf(node), unwrap(node));
  const type = annotation ? textOf(annotation.parent.parent ?? annotation).replace(/=.*/s, '') : '';
  if (annotation?.type === 'TSStringKeyword' && !type.includes('?')) return stringRef(text);
  const values = definitionsOf(node).map((definition) => definition.node);
  const isChecked = [at, ...ancestorsOf(at)]
    .flatMap(conditionsOf)
    .some(([condition, isTrue]) =>
      nodesIn(condition).some(
        (one) =>
          textOf(one) === text && widenTest(one).node === condition && widenTest(one).isPositive === isTrue,
      ),
    );
  return {
    text,
    isNullable: !isChecked && (/\?|\bnull\b|\bundefined\b/.test(type) || values.some(isEmptyValue)),
    isString:
      /: string(?: \| (?:null|undefined))*\W*$/.test(type) ||
      values.every((value) => isEmptyValue(value) || isString(value)),
  };
}

/** True if the value consists of constants and parts of the key, so that all competitors for the key store the same. */
export function followsFromKey({ key, value }: Pick<Use, 'key' | 'value'>): boolean {
  const inKey = identityOf(evaluateString(key));
  return !!value && evaluateString(value).every((part) => 'text' in part || inKey.includes(`‹${part.hole}›`));
}

/** An expression for a fresh token. What the old value told an operator, such as a host or a user, stays in it. */
export function writeToken({ names }: TokenPlan, value: Node, key: Node, at: Node = value): string {
  if (!isPure(value)) decline('largerEdit', value);
  const random = names.randomToken(at);
  if (at !== value) return isRecord(value) ? decline('outOfScope', value) : random;
  const node = unwrap(value);
  const [record] = node.type === 'CallExpression' && calleeName(node) === 'stringify' ? node.arguments : [];
  if (record) {
    const last =
      record.type === 'ObjectExpression' && !objectProperty(record, 'token')
        ? record.properties.at(-1)
        : null;
    if (!last) decline('ownerRead', value);
    const { text } = sourceOf(node);
    const gap = /^\s*/.exec(text.slice(record.range[0] + 1))?.[0] ?? '';
    return `${text.slice(node.range[0], last.range[1])},${gap || ' '}token: ${random}${text.slice(last.range[1], node.range[1])}`;
  }
  if (isRecord(node)) decline('ownerRead', value);
  const inKey = identityOf(evaluateString(key));
  const namesHolder = evaluateString(value).some(
    (part) =>
      'hole' in part &&
      !inKey.includes(part.hole) &&
      !/\bDate\b|random|uuid|nanoid|hrtime|\bnow\b|ttl|timeout|expir/i.test(textOf(part.node)),
  );
  if (!namesHolder) return random;
  return `${node.type === 'TemplateLiteral' ? textOf(node).slice(0, -1) : `\`\${${textOf(node).replace(/\.toString\(\)$/, '')}}`}:\${${random}}\``;
}

export function isRecord(value: Node): boolean {
  const node = resolve(sourceOf(value), value);
  return node.type === 'CallExpression' && calleeName(node) === 'stringify';
}
