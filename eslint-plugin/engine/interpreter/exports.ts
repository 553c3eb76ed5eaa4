/** Resolves the ES module exports of a file. */
import type { Node, Program } from '../syntax.js';
import { keyName } from './classes.js';
import { declaredBy } from './definitions.js';
import type { Module } from './module.js';
import { plainObject, type Value } from './values.js';

/** An export by its name, `*` for all of them; null where there is none. */
export function exportOf(module: Module, name: string): Value | null {
  const { body } = module.program;
  if (name === '*' && body.some(({ type }) => /^Export(?:All|Named|Default)/.test(type)))
    return { ...plainObject(`${module.tag}*`), properties: new Namespace(module) };
  for (const statement of body) {
    const found = exportIn(module, statement, name);
    if (found) return found;
  }
  return null;
}

/** With some build tools, `require` returns the default export if it is the only one. */
export const hasOnlyDefault = ({ body }: Program): boolean => {
  const [first, ...others] = body.filter(({ type }) => type.startsWith('Export'));
  return first?.type === 'ExportDefaultDeclaration' && others.length === 0;
};

function exportIn(module: Module, statement: Node, name: string): Value | null {
  switch (statement.type) {
    case 'ExportDefaultDeclaration': {
      if (name !== 'default') return null;
      const { declaration } = statement;
      const named = 'id' in declaration && declaration.id?.type === 'Identifier' ? declaration.id.name : null;
      return named ? module.read(named) : module.evaluate(declaration);
    }
    case 'TSExportAssignment':
      return name === 'default' || name === '*' ? module.evaluate(statement.expression) : null;
    case 'ExportNamedDeclaration': {
      if (statement.declaration)
        return declaredBy(statement.declaration).includes(name) ? module.read(name) : null;
      const specifier = statement.specifiers.find((each) => keyName(each.exported) === name);
      if (!specifier) return null;
      const local = keyName(specifier.local);
      return statement.source ? module.import(statement.source.value, local) : module.read(local);
    }
    case 'ExportAllDeclaration':
      if (statement.exported)
        return statement.exported.name === name ? module.import(statement.source.value, '*') : null;
      return name === 'default' ? null : (module.open(statement.source.value)?.exported(name) ?? null);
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
