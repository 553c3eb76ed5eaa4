/** The clients that a framework or its plugin keeps on an object of its own, where no import leads to their library. */
import type { ClientLibrary } from 'lockproof-engine/clients';
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { installedMajor } from '../../workspace/packages.ts';
import { unwrap } from '../syntax/ast.ts';
import { valuesOf } from '../resolution/definitions.ts';
import { fileOf } from '../sources.ts';
import { resolve } from '../resolution/values.ts';

/** Each with the documented path of its client. All of them make clients of ioredis. */
const PLUGINS = {
  '@eggjs/redis': /(?:^|\.)app\.redis$/,
  '@fastify/redis': /(?:^|\.)(?:app|fastify|server)\.redis$/,
  actionhero: /^api\.redis\.clients\.\w+$/,
  'egg-redis': /(?:^|\.)app\.redis$/,
  'fastify-redis': /(?:^|\.)(?:app|fastify|server)\.redis$/,
};

/** Null unless the project depends on such a package, and does not itself define the expression. */
export function libraryOfFramework(receiver: Node): ClientLibrary | null {
  const path = pathOf(resolve(receiver));
  const isProvided = Object.entries(PLUGINS).some(
    ([name, client]) => client.test(path) && installedMajor(fileOf(receiver).path, name) !== null,
  );
  return isProvided && valuesOf(receiver).every(({ kind }) => kind === 'package' || kind === 'unknown')
    ? 'ioredis'
    : null;
}

const pathOf = (node: Node): string =>
  (node.type === 'MemberExpression' ? `${pathOf(unwrap(node.object))}.` : '') + (propertyName(node) ?? '');
