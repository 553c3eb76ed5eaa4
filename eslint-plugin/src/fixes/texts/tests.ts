/** What a fix says about the tests that it would break, or has updated. */
import type { Texts } from '../../support/text.ts';

export const TEST_CHANGES = {
  doubleHasEval: {
    en: "A test's mock of the client now has an `eval`, which calls its own methods",
    zh: '测试中客户端的 mock 现在有了 `eval`，它会调用 mock 自己的方法',
  },
  doubleLacksEval: {
    en: 'A test replaces the client with a mock that does not run the new script; give it an `eval` that calls its own `del`',
    zh: '有测试用 mock 代替了客户端，而它不会执行新的脚本；请给它加一个 `eval`，在其中调用它自己的 `del`',
  },
  doubleLacksScripts: {
    en: 'A test replaces the client with a mock that does not run the new script; pass it to `answerLockScripts` of `lockproof/testing`',
    zh: '有测试用 mock 代替了客户端，而它不会执行新的脚本；请把它传给 `lockproof/testing` 的 `answerLockScripts`',
  },
  doubleUpdated: {
    en: "A test's mock of the client now answers the new script, through `answerLockScripts`",
    zh: '测试中客户端的 mock 现在通过 `answerLockScripts` 应答新的脚本',
  },
  editsTest: {
    en: 'The fix edits a test, whose calls now pass the token',
    zh: '修复会修改测试，其中的调用现在会传入令牌',
  },
  stubLacksMethod: {
    en: "A test's stub of the wrapper lacks `{{name}}`, which the fix calls; add it",
    zh: '测试中封装对象的桩缺少修复要调用的 `{{name}}`；请加上它',
  },
  stubUpdated: {
    en: "A test's stub of the wrapper now has the new method, which calls the old stub",
    zh: '测试中封装对象的桩现在有了新方法，它会调用原来的桩',
  },
  testAcceptsToken: {
    en: 'An assertion of a test now expects a token',
    zh: '测试中的一条断言现在期望收到令牌',
  },
  testExpectsArguments: {
    en: 'A test expects the old arguments of a call that now also passes the token',
    zh: '有测试断言了某次调用原来的参数，而该调用现在还会传入令牌',
  },
  testExpectsCall: {
    en: 'A test stubs or expects a call that the fix replaces',
    zh: '有测试模拟或断言了被修复替换掉的调用',
  },
  testExpectsError: {
    en: 'A test expects a failed release to reject, which `releaseLease` does only with `{ throws: true }`',
    zh: '有测试期望释放失败时抛出错误，而 `releaseLease` 只在传入 `{ throws: true }` 时才会抛出',
  },
  testMocksCrypto: {
    en: 'A test replaces `crypto`, which now makes the token',
    zh: '有测试替换了 `crypto`，而令牌现在由它生成',
  },
  testPartlyUpdated: {
    en: 'The fix edits this test, which needs a further change by hand',
    zh: '修复会修改这个测试，但它还需要手动修改',
  },
  testSeesWarning: {
    en: "A test's stub of the release may trigger the new warning, which its logger does not expect; make that stub report success",
    zh: '测试中释放锁的桩可能触发新的警告，而它的日志对象没有预期这条警告；请让该桩返回成功',
  },
  testsNotRead: {
    en: 'Too many tests share a mock to read them all; run them after the fix',
    zh: '共用同一个 mock 的测试太多，未能全部读取；请在修复后运行测试',
  },
} satisfies Texts<string>;
