/** Indexes the definitions of a Python file with regular expressions, so that imports need not be parsed. */

export interface Signature {
  readonly name: string;
  /** The class of a method; empty for a function. */
  readonly owner: string;
  readonly params: readonly string[];
}

export interface Outline {
  /** Parameter names by function, method or class name. */
  readonly params: ReadonlyMap<string, readonly string[]>;
  /** Every definition of a function or method, because several may share a name. */
  readonly signatures: readonly Signature[];
  readonly classes: ReadonlySet<string>;
  /** Top-level functions. */
  readonly functions: ReadonlySet<string>;
  readonly methods: ReadonlySet<string>;
  /** The class of each module-level instance: `store = Store()`. */
  readonly objects: ReadonlyMap<string, string>;
  /** Dataclasses. */
  readonly records: ReadonlySet<string>;
  /** `@contextmanager` functions. */
  readonly managers: ReadonlySet<string>;
  /** Classes with `__enter__` or `__aenter__`. */
  readonly contexts: ReadonlySet<string>;
}

const DEFINED =
  /^([ \t]*)(?:@(?:[\w.]+\.)?(?:async_?)?(contextmanager)\b[^\n]*\n\s*(?:@[^\n]*\n\s*)*)?(?:(class)|(?:async[ \t]+)?def)[ \t]+(\w+)/gm;
const MADE = /^(\w+)(?::[^=\n]+)? *= *(\w+)\((?![^\n]*\)\.)/gm;
const FIELD = /^[ \t]+(\w+)[ \t]*:(?![ \t]*ClassVar\b)/gm;

export function outlineOf(text: string): Outline {
  const params = new Map<string, readonly string[]>();
  const signatures: Signature[] = [];
  const classes = new Set<string>();
  const functions = new Set<string>();
  const methods = new Set<string>();
  const records = new Set<string>();
  const managers = new Set<string>();
  const contexts = new Set<string>();
  let around = { name: '', indent: '' };
  for (const found of text.matchAll(DEFINED)) {
    const [all, indent = '', manager, isClass, name = ''] = found;
    const end = found.index + all.length;
    if (isClass) {
      around = { name, indent };
      classes.add(name);
      if (isRecord(text, found.index)) {
        records.add(name);
        params.set(name, fieldsAt(text, end));
      }
      continue;
    }
    if (indent.length <= around.indent.length) around = { name: '', indent: '' };
    if (indent === '') functions.add(name);
    else methods.add(name);
    if (manager) managers.add(name);
    const names = parametersAt(text, end).filter((each) => each !== 'self' && each !== 'cls');
    signatures.push({ name, owner: around.name, params: names });
    if (/^__a?enter__$/.test(name)) contexts.add(around.name);
    if (name === '__init__') params.set(around.name, names);
    // The first definition of a name wins, unless a later one extends its parameters.
    else if ((params.get(name) ?? []).every((each, place) => each === names[place])) params.set(name, names);
  }
  const objects = new Map(
    [...text.matchAll(MADE)].flatMap(([, name = '', type = '']) =>
      classes.has(type) ? [[name, type] as const] : [],
    ),
  );
  return { params, signatures, classes, functions, methods, objects, records, managers, contexts };
}

/** True if `@dataclass` precedes the class. */
const isRecord = (text: string, start: number): boolean =>
  /@(?:[\w.]+\.)?dataclass\b[^\n]*\n\s*$/.test(text.slice(Math.max(0, start - 200), start));

/** The annotated fields before the first method. */
function fieldsAt(text: string, start: number): string[] {
  const body = text.slice(start).split(/^[ \t]*(?:@|def\b|async\b)|^\S/m, 1)[0] ?? '';
  return [...body.matchAll(FIELD)].map(([, name = '']) => name);
}

/** The parameter names of the signature that starts at an offset. */
function parametersAt(text: string, start: number): string[] {
  const names: string[] = [];
  let [depth, from] = [0, text.indexOf('(', start) + 1];
  for (let at = from - 1; at < text.length; at++) {
    const letter = text.charAt(at);
    if ('([{'.includes(letter)) depth++;
    if (')]}'.includes(letter)) depth--;
    if (depth > 1 || (depth === 1 && letter !== ',')) continue;
    const [, name] = /^\s*(?:#[^\n]*\s*)*(\w+)/.exec(text.slice(from, at)) ?? [];
    if (name !== undefined) names.push(name);
    from = at + 1;
    if (depth === 0) return names;
  }
  return names;
}
