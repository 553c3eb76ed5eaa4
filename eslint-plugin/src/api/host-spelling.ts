/**
 * A tool that embeds the analyser may reach its project through a symbolic link, as it does any temporary folder of macOS. The project
 * works with canonical paths, so the paths below such a folder are translated in all arguments, callbacks and results.
 */
import { resolve, sep } from 'node:path';
import { getOrInsert } from '../support/groups.ts';
import { canonicalPath } from '../workspace/canonical-path.ts';
import { Project } from './project.ts';
import type { ProjectOptions } from './options.ts';

type Side = 'host' | 'project';

const OTHER = { host: 'project', project: 'host' } as const;

export function createProject(options: ProjectOptions): Project {
  const folders = [options.root, ...(options.folders ?? [])]
    .map((folder) => ({ host: resolve(folder), project: canonicalPath(resolve(folder)) }))
    .filter(({ host, project }) => host !== project);
  if (folders.length === 0) return new Project(options);
  const results = new WeakMap<object, unknown>();

  function translate(value: unknown, to: Side): unknown {
    if (typeof value === 'string') {
      const folder = folders.find((each) => (value + sep).startsWith(each[OTHER[to]] + sep));
      return folder ? folder[to] + value.slice(folder[OTHER[to]].length) : value;
    }
    if (typeof value === 'function')
      return (...args: unknown[]) =>
        translate(Reflect.apply(value, undefined, translate(args, OTHER[to]) as unknown[]), to);
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
    // An unchanged summary has to stay the same object.
    return to === 'host' ? getOrInsert(results, value, () => copy(value, to)) : copy(value, to);
  }

  function copy(value: object, to: Side): unknown {
    const inner = <T>(part: T): T => translate(part, to) as T;
    if (value instanceof Promise) return value.then(inner);
    if (value instanceof Map) return new Map(Array.from(value, inner));
    if (Symbol.iterator in value) return Array.from(value as Iterable<unknown>, inner);
    if (Symbol.asyncIterator in value) return mapAsync(value as AsyncIterable<unknown>, inner);
    return Object.fromEntries(
      Object.entries(value).map(([name, part]) => [name, OPAQUE.has(name) ? part : inner(part)]),
    );
  }

  return new Proxy(new Project(translate(options, 'project') as ProjectOptions), {
    get(project, name: string) {
      const member: unknown = Reflect.get(project, name);
      if (typeof member !== 'function') return member;
      const method: unknown = member.bind(project);
      return OPAQUE.has(name) ? method : translate(method, 'host');
    },
  });
}

/** The options and methods that pass syntax trees, frontends or recorded reads, which must not be copied. */
const OPAQUE = new Set(['loadFrontend', 'parser', 'reads', 'watch']);

async function* mapAsync<T>(items: AsyncIterable<T>, change: (item: T) => T): AsyncGenerator<T> {
  for await (const item of items) yield change(item);
}
