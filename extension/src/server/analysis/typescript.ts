/** Entry point of the TypeScript parser's bundle. */
import { parse } from '@typescript-eslint/typescript-estree';

export const parseTypeScript = (text: string, filePath: string): object =>
  parse(text, {
    filePath,
    sourceType: 'module',
    loc: true,
    range: true,
    comment: true,
    jsDocParsingMode: 'none',
    suppressDeprecatedPropertyWarnings: true,
    onUnsupportedTypeScriptVersion: 'ignore',
  });
