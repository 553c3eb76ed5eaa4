/**
 * The steps in Go, Java and Python. Their scopes are not analysed, so they get code only for a new token whose acquire and releases
 * are in one function.
 */
import type { CodeStyle, Location, WrittenCommand } from '../../project/records/index.ts';
import { overlaps } from '../../support/spans.ts';
import { isScript, languageOfFile, needsFrontend, type FrontendId } from '../../workspace/languages.ts';
import { LUA_OWNER_TEST, LUA_RELEASE } from './guard.ts';
import { giveUp } from './step.ts';
import { needsToken, rewritesAcquire } from './summary.ts';
import { STEPS } from './texts.ts';
import type { StepWriter } from './writer.ts';

/** JavaScript and TypeScript count as one. */
export const isSameLanguage = (a: { path: string }, b: { path: string }): boolean =>
  isScript(a.path) ? isScript(b.path) : languageOfFile(a.path) === languageOfFile(b.path);

interface Release {
  readonly client: string;
  readonly key: string;
  readonly library: CodeStyle['library'];
  /** The text of its line before the call, such as `await` or `defer`. */
  readonly keyword: string;
}

interface Language {
  readonly tokenImport: string;
  readonly token: string;
  readonly releaseHeader: readonly string[];
  readonly release: (release: Release) => string[];
}

const LUA = [LUA_OWNER_TEST, LUA_RELEASE];

const LANGUAGES: Readonly<Record<FrontendId, Language>> = {
  python: {
    tokenImport: 'from uuid import uuid4',
    token: 'token = uuid4().hex',
    releaseHeader: ['import logging', ['RELEASE_LOCK = """', ...LUA, '"""'].join('\n')],
    release: ({ client, key, keyword }) => [
      `if not ${keyword && 'await '}${client}.eval(RELEASE_LOCK, 1, ${key}, token):`,
      `    logging.warning("The lock had expired: %s", ${key})`,
    ],
  },
  go: {
    tokenImport: 'import "github.com/google/uuid"',
    token: 'token := uuid.NewString()',
    releaseHeader: [`${['const releaseScript = `', ...LUA].join('\n\t')}\``],
    release({ client, key, keyword, library }) {
      // A release has to be sent even if its request was cancelled.
      const call =
        library === 'redigo'
          ? `redis.Int(${client}.Do("EVAL", releaseScript, 1, ${key}, token))`
          : `${client}.Eval(context.Background(), releaseScript, []string{${key}}, token).Int()`;
      const lines = [
        `if released, err := ${call}; err != nil || released == 0 {`,
        `\tlog.Printf("lock %s was not released: %v", ${key}, err)`,
        '}',
      ];
      return keyword ? ['defer func() {', ...lines.map((line) => `\t${line}`), '}()'] : lines;
    },
  },
  java: {
    tokenImport: 'import java.util.UUID;',
    token: 'String token = UUID.randomUUID().toString();',
    releaseHeader: [
      `private static final String RELEASE_LOCK =\n    ${LUA.map((line) => `"${line} "`).join('\n    + ')};`,
    ],
    release: ({ client, key, library }) => [
      `if (!Long.valueOf(1).equals(${client}.${
        library === 'jedis' ? `eval(RELEASE_LOCK, 1, ${key}, token)` : giveUp('a script that needs imports')
      }))`,
      `    System.err.println("The lock had expired: " + ${key});`,
    ],
  },
};

export function writePreviewSteps(
  writer: StepWriter,
  [acquire, another]: readonly WrittenCommand[],
  blind: readonly WrittenCommand[],
): void {
  const { subject } = writer;
  if (!acquire || another || acquire.wrapperCall) giveUp('no plain acquire');
  const { path, range } = acquire;
  const { scope, passed } = acquire.operands;
  const [id, text] = [languageOfFile(path), writer.readText(path)];
  if (!scope || !passed || !needsFrontend(id)) giveUp('no operand');
  const isBeside = (command: WrittenCommand): boolean =>
    command.role === 'release' && !command.isScript && !command.wrapperCall && overlaps(command, scope);
  if (blind.length === 0 || !blind.every(isBeside)) giveUp('a command in another function');
  if (subject.lifetime !== 'section' || !needsToken(subject) || rewritesAcquire(subject))
    giveUp('more than a new token');
  if (subject.value !== 'constant') giveUp('a computed value');
  if (subject.uses.some(({ role }) => role === 'readValue' || role === 'compareOwner'))
    giveUp('other code reads the value');
  if (/\b(?:token|releaseScript|RELEASE_LOCK)\b/.test(text)) giveUp('a name that may be taken');
  const quote = (place: Location | null): string =>
    place && place.range[0] < place.range[1] ? text.slice(...place.range) : giveUp('no operand');
  const { tokenImport, token, releaseHeader, release } = LANGUAGES[id];
  const lacks = (line: string): boolean => !text.includes(line);
  const usesLog = id === 'go' && lacks('"log"') ? ['import "log"'] : [];
  writer.add({ text: STEPS.createFirst, places: [scope], header: [tokenImport].filter(lacks), code: token });
  const code = `${text.slice(range[0], passed.range[0])}token${text.slice(passed.range[1], range[1])}`;
  writer.add({ text: STEPS.storeToken, data: { owner: 'token' }, places: [acquire], code });
  for (const command of blind) {
    const keyword = text.slice(text.lastIndexOf('\n', command.range[0]), command.range[0]).trim();
    if (!['', 'await', 'defer'].includes(keyword)) giveUp('a release whose reply is used');
    const [client, key] = [quote(command.operands.client), quote(command.operands.key)];
    const lines = release({ client, key, library: subject.style.library, keyword });
    const header = command === blind[0] ? [...usesLog, ...releaseHeader.filter(lacks)] : [];
    writer.add({ text: STEPS.replaceRelease, places: [command], header, code: lines.join('\n') });
  }
}
