import { defineRule, strictCheck } from './define-rule.ts';

export default defineRule({
  name: 'no-get-then-del',
  description: {
    en: 'disallow GET, compare in the client, then DEL as the release of a lock',
    zh: '禁止用“GET、在客户端比较、再 DEL”来释放锁',
  },
  preset: 'recommended',
  fix: 'fix',
  options: {
    checkSharedWatch: strictCheck(
      'Also report WATCH, GET, MULTI, DEL, EXEC on a connection that other requests share.',
    ),
  },
  messages: {
    sharedWatch: {
      en: "WATCH on {{key}} is on a connection that other requests share: their EXEC or UNWATCH clears it, and A can delete B's lock here.",
      zh: '对 {{key}} 的 WATCH 作用于整条连接，而其他请求也在用这条连接：它们的 EXEC 或 UNWATCH 会清除监视，A 就可能在这里删掉 B 的锁。',
    },
    comparesBytes: {
      en: '{{key}} is never released here: without `decode_responses`, the GET on line {{related}} returns bytes, which never equal a `str`.',
      zh: '{{key}} 永远不会在这里释放：没有 `decode_responses` 时，第 {{related}} 行的 GET 返回 bytes，永远不等于 `str`。',
    },
    compareInClient: {
      en: "{{key}} can expire between the GET on line {{related}} and this DEL: request B acquires it in between, and request A deletes B's lock here.",
      zh: '在第 {{related}} 行的 GET 和这里的 DEL 之间，{{key}} 可能过期：请求 B 在此期间拿到锁，请求 A 在这里删掉 B 的锁。',
    },
  },
  check({ sourceCode, language, options, problemsOf, report }) {
    for (const problem of problemsOf('compareInClient')) {
      const isBytes = language?.comparesBytes(sourceCode.text, problem.finding);
      report({ ...problem, ...(isBytes && { messageId: 'comparesBytes' }) });
    }
    if (options.checkSharedWatch !== true) return;
    for (const { node, lock, messageId } of problemsOf('sharedWatch'))
      report({ node, lock, messageId, data: {} });
  },
});
