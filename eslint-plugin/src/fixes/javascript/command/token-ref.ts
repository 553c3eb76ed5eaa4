/** How generated code names a token at one place. */
import { functionsAround } from '../../../semantic/syntax/ast.ts';
import { isPresenceAt } from '../../../semantic/flow/reply-uses.ts';
import { textOf } from '../../../semantic/sources.ts';
import { hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import { asConstant, bindingOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';

export interface TokenRef {
  readonly text: string;
  readonly isNullable: boolean;
  readonly isString: boolean;
  /** Set if `text` puts the token into the quotes of JSON, as the acquire's wrapper does: the token as the wrapper's GET returns it. */
  readonly parsed?: string;
  /** True if it is a lease of the runtime, which also knows the client and the key. */
  readonly isLease?: boolean;
  /** True if some callers pass none yet, so that the old command has to stay for them. */
  readonly isOptional?: boolean;
}

/** The token as the user's code holds it, without the quotes of JSON. */
export const unquotedTextOf = ({ parsed, text }: TokenRef): string => parsed ?? text;

export const stringRef = (text: string, isNullable = false): TokenRef => ({
  text,
  isNullable,
  isString: true,
});

/** A reference to a token that the code already has. */
export function existingRef(
  node: Node,
  at: Node,
  text = node.type === 'Identifier' ? node.name : textOf(node),
): TokenRef {
  // A check outside a function holds inside it only for a constant, and never in a hoisted declaration.
  const isConstant = !!asConstant(bindingOf(node));
  const boundary = functionsAround(at).find(({ type }) => !isConstant || type === 'FunctionDeclaration');
  return {
    text,
    isNullable: !isPresenceAt(at, text, true, boundary) && mayHaveType(node, 'empty'),
    isString: hasType(node, 'string', 'empty'),
  };
}
