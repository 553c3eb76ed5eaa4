/** The constants at the top of a module that hold a Lua script. */
import { outlineScript } from 'lockproof-engine/lua';
import { declaratorsOf } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { stringValue } from '../syntax/ast.ts';
import type { SourceFile } from '../sources.ts';

export interface ScriptConstant {
  readonly file: SourceFile;
  readonly name: string;
  readonly id: Node;
  readonly value: Node;
  readonly shape: string;
  /** The declaration, without its `export`. */
  readonly statement: Node;
}

/** Equal for two spellings of one script. Null for a text that is no script with a key. */
export const shapeOfScript = (text: string | null): string | null =>
  text?.includes('KEYS') ? (outlineScript(text)?.shape ?? null) : null;

export const listScriptConstants = (file: SourceFile): ScriptConstant[] =>
  file.sourceCode.ast.body.flatMap(declaratorsOf).flatMap(({ id, init: value, parent: statement }) => {
    const shape = statement.kind === 'const' && shapeOfScript(stringValue(value));
    return id.type === 'Identifier' && value && shape
      ? { file, name: id.name, id, value, shape, statement }
      : [];
  });
