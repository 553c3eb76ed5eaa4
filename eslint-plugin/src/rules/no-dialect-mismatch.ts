import { replacementMethod } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import { defineRule } from './define-rule.ts';
import { lineOf, quote } from './messages.ts';
import {
  clientWithoutScripts,
  newsWithList,
  findMixedDialects,
  foreignScriptCall,
  forgottenKeys,
  mismatchOf,
  SCRIPT_CALLS,
} from '../locks/dialects.ts';
import type { FileLock } from '../locks/index.ts';
import { findTestOfOutcome, listReleasesWithOutcome } from '../locks/tested-outcome.ts';
import { keepsLeaseWithoutKey } from '../semantic/redis/runtime-calls.ts';
import type { Node } from '../support/types.ts';
import { matching } from '../workspace/text-facts.ts';

const NAMES_KEEP_LEASE = matching(/\bkeepLease\b/);

export default defineRule({
  name: 'no-dialect-mismatch',
  description: {
    en: "disallow SET options in another library's spelling, which the client ignores or refuses",
    zh: '禁止使用其他客户端库的 SET 选项写法（会被忽略或拒绝）',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    foreignClient: {
      en: 'redlock needs an ioredis client: {{client}} of {{library}} has no `evalsha()`, so every acquire fails.',
      zh: 'redlock 需要 ioredis 的客户端：{{library}} 的 {{client}} 没有 `evalsha()`，所以每次加锁都会失败。',
    },
    missingAwait: {
      en: 'This `using` lacks an `await`: it throws, and {{key}} stays locked until its TTL ends. Write `await using lock = await …`.',
      zh: '这个 `using` 缺少 `await`：它会抛出异常，{{key}} 会一直锁到 TTL 结束。请写成 `await using lock = await …`。',
    },
    missingKey: {
      en: '`keepLease` needs the key of the lock as its second argument: this call throws, and nothing renews the lock.',
      zh: '`keepLease` 的第二个参数必须是锁的键：这次调用会抛出异常，锁也不会续期。',
    },
    missingMethod: {
      en: 'The installed {{library}} has no `{{missing}}()`: this call throws, and {{key}} stays locked until its TTL ends. Call `{{present}}()`.',
      zh: '已安装的 {{library}} 没有 `{{missing}}()`：这次调用会抛出异常，{{key}} 会一直锁到 TTL 结束。请调用 `{{present}}()`。',
    },
    mixedDialects: {
      en: 'This script call is written for {{scriptLibrary}}, but the SET on line {{line}} is written for {{setLibrary}}: one of them fails with either client.',
      zh: '这次脚本调用是 {{scriptLibrary}} 的写法，第 {{line}} 行的 SET 却是 {{setLibrary}} 的写法：无论传入哪种客户端，总有一处会失败。',
    },
    onlyFirstKey: {
      en: '{{library}} takes several keys as an array: this call deletes only {{first}} and silently keeps the rest.',
      zh: '{{library}} 的多个键要用数组传入：这次调用只会删除 {{first}}，其余的键不会被删除，也不会报错。',
    },
    outdatedLock: {
      en: 'This renews {{key}} through a stale handle: {{library}} returned a new one on line {{line}}, so this throws and the lock expires during the work.',
      zh: '这里用旧的锁对象给 {{key}} 续期：已安装的 {{library}} 在第 {{line}} 行续期时返回了新的锁对象。这次调用会抛出异常，锁会在任务执行期间过期。',
    },
    otherDialect: {
      en: '{{library}} does not understand {{spelling}}: this SET of {{key}} is {{effect}}.',
      zh: '{{library}} 不支持 {{spelling}}：这里对 {{key}} 的 SET 其实是{{effect}}。',
    },
    otherScriptKeys: {
      en: '{{library}} takes the keys of a script as {{right}}: written like this, the call fails each time.',
      zh: '{{library}} 要求把脚本的键写成 {{right}}：现在这种写法每次调用都会失败。',
    },
    testedOutcome: {
      en: 'The release on line {{line}} returns an object, so this test has the same answer when the lock was lost. Test its `released` property.',
      zh: '第 {{line}} 行的释放返回的是对象，所以即使锁已丢失，这个判断的结果也不会变。请判断它的 `released` 属性。',
    },
  },
  check({ file, sourceCode, language, locks, problemsOf, report }) {
    // A frontend writes the calls of other languages in forms of its own choice.
    if (language) return;
    for (const { reportedCall, lock, finding } of locks.findingsOf('missingMethod')) {
      if (finding.site.type === 'VariableDeclaration') {
        report({ node: finding.site, lock, messageId: 'missingAwait', data: {} });
        continue;
      }
      const { callee } = reportedCall.call;
      const library = finding.keyState.acquire.library ?? '';
      const method = callee.type === 'MemberExpression' ? callee.property : callee;
      const missing = sourceCode.getText(method);
      const present = replacementMethod(library, missing);
      const data = present && { library, missing, present };
      if (data) report({ node: finding.site, lock, messageId: 'missingMethod', data });
    }
    for (const { node, lock, messageId, finding, data } of problemsOf('outdatedLock'))
      report({
        node,
        lock,
        messageId,
        data: { library: finding.keyState.acquire.library ?? '', line: data.related },
      });
    for (const lock of locks.locks) {
      const acquire = lock.acquire?.command;
      if (!acquire || locks.libraryAt(acquire.call) || mismatchOf(file.path, acquire, locks)) continue;
      for (const { call, command } of [...lock.releases, ...lock.renewals]) {
        const mixed = command && findMixedDialects(file.facts(), acquire, command);
        if (mixed)
          report({
            node: call,
            lock,
            messageId: 'mixedDialects',
            data: { ...mixed, line: lineOf(acquire.call) },
          });
      }
    }
    const releases = new Map<Node, FileLock | undefined>([
      ...file
        .facts()
        .commands.filter(({ op }) => op === 'releaseLease')
        .map(({ call }) => [call, undefined] as const),
      ...locks.locks.flatMap((lock) => listReleasesWithOutcome(lock).map((call) => [call, lock] as const)),
    ]);
    for (const [call, lock] of releases) {
      const node = contains(sourceCode.ast, call) && findTestOfOutcome(call);
      if (node) report({ node, lock, messageId: 'testedOutcome', data: { line: lineOf(call) } });
    }
    if (file.project.passes(file.path, NAMES_KEEP_LEASE))
      for (const node of file.facts().calls.filter(keepsLeaseWithoutKey))
        report({ node, messageId: 'missingKey', data: {} });
    for (const made of newsWithList(sourceCode.ast)) {
      const foreign = clientWithoutScripts(made);
      if (!foreign) continue;
      report({
        node: made,
        messageId: 'foreignClient',
        data: { library: foreign.library, client: quote(sourceCode.getText(foreign.client)) },
      });
    }
    for (const command of file.facts().commands) {
      const forgotten = forgottenKeys(command);
      if (forgotten) {
        const data = { library: forgotten.library, first: quote(sourceCode.getText(forgotten.first)) };
        report({ node: command.call, messageId: 'onlyFirstKey', data });
      }
      const library = foreignScriptCall(file.path, command, locks);
      if (library) {
        report({
          node: command.call,
          messageId: 'otherScriptKeys',
          data: { library, right: quote(SCRIPT_CALLS[library]?.(['key'], ['…']) ?? '') },
        });
      }
      const mismatch = mismatchOf(file.path, command, locks);
      if (!mismatch) continue;
      report({
        node: command.call,
        messageId: 'otherDialect',
        data: {
          library: mismatch.library,
          spelling: quote(mismatch.spelling),
          effect: mismatch.effect,
          key: quote(command.keys[0] ? sourceCode.getText(command.keys[0]) : ''),
        },
      });
    }
  },
});
