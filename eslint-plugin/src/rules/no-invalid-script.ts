import { localSite, type Command } from 'lockproof-engine';
import { analyzeScript, outlineScript } from 'lockproof-engine/lua';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { defineRule } from './define-rule.ts';
import { distinct } from '../support/groups.ts';
import type { Locks } from '../locks/index.ts';
import { outlineOf } from '../locks/outline.ts';
import { scenarioRace } from '../locks/race-scenarios.ts';
import { locateInLuaFile, placeInText } from '../locks/scripts.ts';
import { quote } from './messages.ts';
import { placeOf } from '../semantic/syntax/place.ts';

export default defineRule({
  name: 'no-invalid-script',
  description: { en: 'disallow Lua lock scripts that cannot succeed', zh: '禁止必然失败的 Lua 锁脚本' },
  preset: 'recommended',
  level: 'warn',
  fix: 'none',
  messages: {
    undefinedVariable: {
      en: 'This lock script uses {{name}}, which it does not declare: Redis stops the script there with an error.',
      zh: '这段锁脚本使用了未声明的变量 {{name}}：Redis 执行到这里会报错并中止脚本。',
    },
    missingArgument: {
      en: 'The lock script needs {{name}}, which this call does not pass, so it cannot succeed. Check the number of keys and arguments.',
      zh: '锁脚本需要 {{name}}，但这次调用没有传入，脚本不可能成功。请检查键和参数的个数。',
    },
    syntax: {
      en: 'This lock script is not valid Lua, so every call fails: {{name}}.',
      zh: '这段锁脚本不是合法的 Lua，每次调用都会失败：{{name}}。',
    },
  },
  check({ file, sourceCode, locks, report }) {
    const problems = findFailingScripts(locks).flatMap((command) => {
      const [error] = command.scriptErrors;
      const call = localSite(command);
      const lock = locks.at(call) ?? undefined;
      const script = file.facts().commandOf.get(call)?.script;
      if (!error || error.kind === 'runtime' || (call !== command.site && !script)) return [];
      const context = `${placeOf(call).words} ${sourceCode.getText(call)}`;
      if (!lock && !isLockScript(command, context) && !receivesToken(command, locks)) return [];
      const isRelease = lock?.releases.some((release) => release.call === call);
      return {
        ...(script && error.kind !== 'missingArgument'
          ? placeInText(sourceCode, script, error.range)
          : { node: call }),
        lock,
        luaCause: error.kind === 'missingArgument' ? null : locateInLuaFile(command, error.range),
        messageId: error.kind,
        data: { name: quote(error.detail) },
        race: scenarioRace(
          isRelease ? 'invalidRelease' : 'invalidScript',
          { site: call, acquire: lock?.acquire?.call },
          lock ? outlineOf(lock) : { key: 'KEYS[1]', ttlMs: null },
        ),
      };
    });
    distinct(problems, ({ node }) => node).forEach(report);
  },
  checkLua(text, filename) {
    if (!hasLockWord(filename.split(/[/\\]/).slice(-2).join(' ')) || !outlineScript(text)?.isWhole) return [];
    return distinct(analyzeScript(text).errors, ({ detail }) => detail)
      .filter(({ kind }) => kind === 'undefinedVariable')
      .map(({ detail, range }) => ({ range, messageId: 'undefinedVariable', data: { name: quote(detail) } }));
  },
});

const findFailingScripts = ({ analysis, commands }: Locks): Command[] =>
  [
    ...new Set([
      ...commands.map(({ command }) => command),
      ...analysis.traces.flatMap((trace) => trace.commands),
    ]),
  ].filter(({ scriptErrors }) => scriptErrors.length > 0);

/** For a script that may not parse, and so has no tree. */
const LOCK_IDIOM = /\bget\W+\w+\[\d\]\s*\)\s*[=~]=|\bset\W.*\Wnx\W/i;

/** A script that fails leaves no lock in the trace, so names, an owner comparison or SET NX have to show its purpose. */
const isLockScript = ({ args, written: [script] }: Command, context: string): boolean =>
  hasLockWord([context, ...args.map(({ id }) => id)].join(' ')) ||
  (script?.kind === 'constant' && LOCK_IDIOM.test(String(script.value)));

/** True if the script is given a key and the generated value that an earlier SET NX stored in it. */
const receivesToken = ({ args }: Command, { analysis }: Locks): boolean =>
  analysis.traces.some(({ server }) =>
    server.acquired.some(
      ({ acquire, key, value }) =>
        value.kind === 'fresh' &&
        acquire.effects.some(({ kind }) => kind === 'acquire') &&
        [key, value].every((part) => args.some(({ id }) => id === part.id)),
    ),
  );
