/** Recognises Redis client packages, and the project modules that create a shared client. */
import { tracked } from '../../caches.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { isLibrary } from '../../knowledge/libraries.ts';
import { boundNames, declaratorsOf, unwrapExpression, type Node, type Program } from '../../syntax.ts';
import { isClientPackage } from '../../knowledge/clients.ts';

/** Instances of lock libraries are shared in the same way as clients. */
const isClientSource = (source: string): boolean => isClientPackage(source) || isLibrary(source);

interface ClientBindings {
  /** The local names of client and library constructors. */
  readonly imported: ReadonlySet<string>;
  /** The variables that hold their instances. */
  readonly created: ReadonlySet<string>;
}

const clientBindingsIn = tracked(findClientBindings);
const stubsOf = tracked((program: Program) => new Set(program.body.flatMap(stubsIn)));

/** `*` and `default` match any of the names. */
const hasExport = (names: ReadonlySet<string>, name: string): boolean =>
  name === 'default' || name === '*' ? names.size > 0 : names.has(name);

/** True if an export is a client or library instance. */
export const exportsClient = (program: Program, name: string): boolean =>
  hasExport(clientBindingsIn(program).created, name);

export const importsClient = (program: Program): boolean => clientBindingsIn(program).imported.size > 0;

/** True if a subtree mentions a client constructor, unlike a branch that creates a stub. */
export const createsClientIn = (program: Program, part: Node): boolean =>
  [...clientBindingsIn(program).imported].some((name) => identifiersIn(part).has(name));

/** True for a placeholder that a real client replaces later: `let redis = { get: async () => null, … }`. */
export const isClientStub = (program: Program, name: string): boolean => hasExport(stubsOf(program), name);

function stubsIn(statement: Node): string[] {
  const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  if (node?.type !== 'VariableDeclaration' || node.kind === 'const') return [];
  return node.declarations.flatMap(({ id, init }) => {
    const initializer = init && unwrapExpression(init);
    if (initializer?.type !== 'ObjectExpression') return [];
    const methods = initializer.properties.map((property) =>
      property.type === 'Property' && property.key.type === 'Identifier' ? property.key.name : '',
    );
    return ['get', 'set', 'del'].every((method) => methods.includes(method)) ? boundNames(id) : [];
  });
}

/** `const redis = new Redis(url)`, where `Redis` comes from one of the packages. */
function findClientBindings({ body }: Program): ClientBindings {
  const imported = new Set<string>();
  const created = new Set<string>();
  for (const statement of body) {
    if (statement.type === 'ImportDeclaration' && isClientSource(statement.source.value))
      for (const { local } of statement.specifiers) imported.add(local.name);
    for (const { id, init } of declaratorsOf(statement)) {
      const root = init ? rootNameOf(init) : '';
      const names = isClientSource(root) ? imported : created;
      if (isClientSource(root) || imported.has(root)) for (const each of boundNames(id)) names.add(each);
    }
  }
  return { imported, created };
}

/** The name that a chain of calls begins with, or the package that `require` is asked for. */
function rootNameOf(node: Node): string {
  const inner = unwrapExpression(node);
  switch (inner.type) {
    case 'Identifier':
      return inner.name;
    case 'AwaitExpression':
      return rootNameOf(inner.argument);
    case 'MemberExpression':
      return rootNameOf(inner.object);
    case 'LogicalExpression':
      return rootNameOf(inner.right);
    case 'CallExpression':
    case 'NewExpression': {
      const [first] = inner.arguments;
      const root = rootNameOf(inner.callee);
      return root === 'require' && first?.type === 'Literal' ? String(first.value) : root;
    }
    default:
      return '';
  }
}
