/** Identifies a client by type information, if the parser provides it. */
import type { ParserServicesWithTypeInformation } from '@typescript-eslint/utils';
import type { Node } from '../../support/types.ts';
import { unwrap } from '../syntax/ast.ts';
import { libraryOfPackage, type ClientLibrary } from 'lockproof-engine/clients';
import { attemptOr } from '../../workspace/errors.ts';
import { sourceOf } from '../sources.ts';

type Services = Partial<ParserServicesWithTypeInformation>;

const PACKAGE = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;
/** Declared by the language or the browser: Map, Set, Storage … */
const STANDARD = /[\\/]typescript[\\/]lib[\\/]lib\.|[\\/]lib\.(?:es|dom)/;

/** The library that declares the method which is called on a receiver. */
export function declaredLibrary(receiver: Node): ClientLibrary | 'lookAlike' | null {
  const services = sourceOf(receiver).parserServices as Services | undefined;
  const member = receiver.parent;
  if (!services?.program || !services.getSymbolAtLocation || member?.type !== 'MemberExpression') return null;
  if (unwrap(member.object) !== unwrap(receiver)) return null;
  // An unresolved import is `any`: it has no symbol, and means that nothing is known.
  const symbol = attemptOr(undefined, () => services.getSymbolAtLocation?.(member.property));
  const files = symbol?.declarations?.map((declaration) => declaration.getSourceFile().fileName) ?? [];
  for (const file of files) {
    const library = libraryOfPackage(PACKAGE.exec(file.replaceAll('\\', '/'))?.[1] ?? '');
    if (library) return library;
  }
  return files.length > 0 && files.every((file) => STANDARD.test(file)) ? 'lookAlike' : null;
}
