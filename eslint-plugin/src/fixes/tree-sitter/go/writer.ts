/** Writes one Go draft. */
import type { Node as Syntax } from 'web-tree-sitter';
import { readNeighbours } from '../../../frontends/files.ts';
import { mayBeCancelled } from '../../../frontends/go/contexts.ts';
import { isAnyContext, type GoFile } from '../../../frontends/go/file.ts';
import { findModule } from '../../../frontends/go/module.ts';
import { argumentsOf } from '../../../frontends/syntax.ts';
import { basename } from '../../../workspace/files.ts';
import { mayContainLock } from '../../../workspace/prefilter.ts';
import { obstacleAt, type Source, type Writer } from '../dialect.ts';
import { insertAt } from '../edits.ts';
import { containsCode, Helpers, type HelperTemplate } from '../helpers.ts';
import { methodName } from '../nodes.ts';
import { identifyGoClient } from './client.ts';
import { findCallerWithDeadline } from './deadlines.ts';
import { GoImports } from './imports.ts';
import { guardTemplate, tokenTemplate } from './templates.ts';

const UUID = 'github.com/google/uuid';

export interface GoWriter extends Writer {
  readonly imports: GoImports;
  /** A context that outlives the cancellation of the given one. */
  readonly detach: (context: Syntax) => string;
}

export function contextOf(call: Syntax, file: GoFile): Syntax | null {
  const [first] = argumentsOf(call);
  return first && isAnyContext(first, file) ? first : null;
}

export function createGoWriter(source: Source, file: GoFile): GoWriter {
  const module = findModule(source);
  const imports = new GoImports(source, file);
  const neighbours = [...readNeighbours(source, '.go')];
  const visible = neighbours.map(([name, text]) => (isAlwaysBuilt(name, text) ? text : listWords(text)));
  const helpers = new Helpers([source.text, ...visible].join('\n'));
  const useHelper = (verb: string, noun: string, template: HelperTemplate): string => {
    const nameIn = (path: string): string => verb + pascalCase(basename(path).replace(/\.go$/, '')) + noun;
    for (const [path, text] of neighbours)
      for (const name of isAlwaysBuilt(path, text) ? [verb + noun, nameIn(path)] : [])
        if (text.includes(name) && containsCode(text, template(name))) return name;
    // ESLint fixes the files of a package independently, so each file with a lock needs a name of its own.
    const isAlone = !neighbours.some(([name, text]) => mayGetHelper(name, text));
    return helpers.use(isAlone ? [verb + noun, `${verb}Owned${noun}`] : [nameIn(source.path)], template);
  };
  const detach = (context: Syntax): string =>
    `${imports.use('context', context)}.${module.hasWithoutCancel ? `WithoutCancel(${context.text})` : 'Background()'}`;
  return {
    imports,
    detach,
    newToken(at) {
      if (!module.hasUuid && !imports.find(UUID))
        return `${useHelper('new', 'LockToken', tokenTemplate(imports))}()`;
      const uuid = imports.use(UUID, at);
      // `NewString` needs version 1.2.
      return source.text.includes(`${uuid}.New()`) ? `${uuid}.New().String()` : `${uuid}.NewString()`;
    },
    guard({ call, name, client, key, args }, token) {
      const known = identifyGoClient(client, source, file);
      const isRenewal = name === 'expire';
      const isRaw = methodName(call) === 'Do';
      if (!known || isRaw !== (known.library === 'redigo') || (isRaw && isRenewal))
        throw obstacleAt(source, 'otherCommand', call);
      const context = contextOf(call, file);
      const template = guardTemplate(known, { hasContext: !!context, isRenewal }, imports);
      const helper = useHelper(isRenewal ? 'renew' : 'release', 'Lock', template);
      const detaches =
        !isRenewal && mayBeCancelled(call, file) && !findCallerWithDeadline(call, source, file);
      const first = context ? [detaches ? detach(context) : context.text] : [];
      return `${helper}(${[...first, client.text, key.text, token, ...args.map(({ text }) => text)].join(', ')})`;
    },
    finish(edits) {
      const separator = source.text.endsWith('\n') ? '\n' : '\n\n';
      const all = [...edits, ...helpers.list().map((code) => insertAt(source.text.length, separator + code))];
      return [...imports.update(all), ...all];
    },
  };
}

const mayGetHelper = (name: string, text: string): boolean =>
  !name.endsWith('_test.go') && /\.(?:Del|Unlink|Do|P?Expire|SetNX)\(/.test(text) && mayContainLock(text);

const isAlwaysBuilt = (name: string, text: string): boolean =>
  !/_(?:test|linux|darwin|windows|freebsd|amd64|arm64|wasm)\.go$/.test(name) &&
  !/^\/\/(?:go:| \+)build /m.test(text);

/** A file that is not always built reserves its names, but its helpers cannot be reused. */
const listWords = (text: string): string => text.replace(/\W+/g, ' ');

const pascalCase = (name: string): string =>
  name.replace(/(?:^|[\W_]+)(\w?)/g, (_, letter: string) => letter.toUpperCase());
