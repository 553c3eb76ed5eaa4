/** Resolves the ES module exports of a file. */
import { tracked } from '../caches.ts';
import type { Node, Program } from '../syntax.ts';
import { keyName } from './classes.ts';
import { declaredBy } from './definitions.ts';
import type { Module } from './module.ts';
import { plainObject, type Value } from './values.ts';

interface ExportTable {
  /** The statement that exports each name. */
  readonly named: ReadonlyMap<string, Node>;
  /** The specifiers of `export * from`. */
  readonly stars: readonly string[];
  readonly isEsModule: boolean;
  readonly hasOnlyDefault: boolean;
}

const tableOf = tracked(({ body }: Program): ExportTable => ({
  named: new Map(
    body.toReversed().flatMap((statement) => namesExportedBy(statement).map((name) => [name, statement])),
  ),
  stars: body.flatMap((each) =>
    each.type === 'ExportAllDeclaration' && !each.exported ? each.source.value : [],
  ),
  isEsModule: body.some(({ type }) => type.startsWith('Export')),
  hasOnlyDefault:
    body.flatMap(({ type }) => (type.startsWith('Export') ? type : [])).join() === 'ExportDefaultDeclaration',
}));

function namesExportedBy(statement: Node): string[] {
  switch (statement.type) {
    case 'ExportDefaultDeclaration':
      return ['default'];
    case 'TSExportAssignment':
      return ['default', '*'];
    case 'ExportNamedDeclaration':
      return statement.declaration
        ? declaredBy(statement.declaration)
        : statement.specifiers.map(({ exported }) => keyName(exported));
    case 'ExportAllDeclaration':
      return statement.exported ? [statement.exported.name] : [];
    default:
      return [];
  }
}

/**
 * An export by its name, `*` for all of them; null where there is none.
 * @param searched the modules whose `export *` have been followed, since those may form cycles
 */
export function exportOf(module: Module, name: string, searched?: Set<Module>): Value | null {
  const { named, stars, isEsModule } = tableOf(module.program);
  if (name === '*' && isEsModule)
    return { ...plainObject(`${module.tag}*`), properties: new Namespace(module) };
  const statement = named.get(name);
  if (statement) return exportIn(module, statement, name);
  if (name === 'default' || searched?.has(module)) return null;
  for (const source of module.files.findStars(module.path, stars, name)) {
    searched = (searched ?? new Set<Module>()).add(module);
    const found = module.open(source)?.exported(name, searched);
    if (found) return found;
  }
  return null;
}

/** With some build tools, `require` returns the default export if it is the only one. */
export const hasOnlyDefault = (program: Program): boolean => tableOf(program).hasOnlyDefault;

function exportIn(module: Module, statement: Node, name: string): Value | null {
  switch (statement.type) {
    case 'ExportDefaultDeclaration': {
      const { declaration } = statement;
      const named = 'id' in declaration && declaration.id?.type === 'Identifier' ? declaration.id.name : null;
      return named ? module.read(named) : module.evaluate(declaration);
    }
    case 'TSExportAssignment':
      return module.evaluate(statement.expression);
    case 'ExportNamedDeclaration': {
      const specifier = statement.specifiers.find((each) => keyName(each.exported) === name);
      const local = specifier ? keyName(specifier.local) : name;
      if (statement.source) return module.import(statement.source.value, local);
      // `declare const db; export { db }` passes on a value that is created elsewhere.
      return module.declares(local) ? module.read(local) : null;
    }
    case 'ExportAllDeclaration':
      return module.import(statement.source.value, '*');
    default:
      return null;
  }
}

/** A module namespace whose exports are evaluated on first read. */
class Namespace extends Map<string, Value> {
  private readonly module: Module;

  constructor(module: Module) {
    super();
    this.module = module;
  }

  override get(name: string): Value | undefined {
    return super.get(name) ?? this.module.exported(name) ?? undefined;
  }
}
