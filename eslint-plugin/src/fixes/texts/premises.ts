/** The doubts that name a missing premise of `plan/kinds.ts`. */
import type { Texts } from '../../support/text.ts';

export const PREMISE_DOUBTS = {
  catchesWork: {
    en: 'This `catch` now gets the errors of the work, which went to the caller',
    zh: '工作中的错误原本会传给调用方，现在会被这个 `catch` 捕获',
  },
  declaredElsewhere: {
    en: '`{{name}}` is also declared by a `.d.ts`, a type or an overload, which needs the new function too',
    zh: '`{{name}}` 另有 `.d.ts`、类型或重载声明，那里也需要加上新函数',
  },
  decorated: {
    en: '`{{name}}` has a decorator, which may depend on its arguments',
    zh: '`{{name}}` 带有装饰器，它可能依赖该函数的参数',
  },
  dependentType: {
    en: '`{{name}}` gets a new method, which this type or object may need too',
    zh: '`{{name}}` 新增了一个方法，这里的类型或对象可能也需要它',
  },
  exitKeptLock: {
    en: 'This exit kept the lock until it expired, and now releases it',
    zh: '从这里退出时锁原本会保留到过期，现在会被释放',
  },
  expectedError: {
    en: 'The line below this `@ts-expect-error` changes, so the directive may have to go',
    zh: '这条 `@ts-expect-error` 的下一行有改动，该指令可能需要删除',
  },
  flagForCheck: {
    en: 'A flag takes the place of the owner check, so a request that owns the key without a successful acquire no longer releases it',
    zh: '持有者检查被换成一个标志：请求如果拥有该键却没有加锁成功，将不再释放它',
  },
  likeKey: {
    en: "This command overwrites or reads a key that may be the lock's",
    zh: '这条命令覆盖或读取的键可能就是这把锁的键',
  },
  lookAlike: {
    en: 'The lock now calls your `{{name}}`, which has to compare the token and do all that the old call did',
    zh: '这把锁现在会调用你的 `{{name}}`，它必须比较令牌，并完成原来那次调用所做的一切',
  },
  mayBeNoLock: {
    en: 'Nothing shows that this key is a lock, and a failed comparison now logs it',
    zh: '没有迹象表明这个键是锁，而比较失败时现在会把它写入日志',
  },
  mayEncode: {
    en: 'An override or a decorator of `{{name}}` may change the value before it is stored',
    zh: '`{{name}}` 的重写方法或装饰器可能在写入之前改变这个值',
  },
  mayWriteEmpty: {
    en: 'This code may write the key, and an empty value no longer counts as a free lock',
    zh: '这段代码可能写入该键，而空值不再被当作锁空闲',
  },
  narrowType: {
    en: '`{{name}}` now gets a string, which its type may not admit',
    zh: '`{{name}}` 现在会收到字符串，而它的类型可能不接受',
  },
  newThrow: {
    en: 'A lost lease now throws an error, which the callers have to handle',
    zh: '租约丢失时现在会抛出错误，调用方需要处理它',
  },
  notSearched: {
    en: 'Too many files would have to be searched for code that depends on the edits',
    zh: '需要查找的文件太多，无法确认是否有代码依赖被修改的部分',
  },
  otherImplementer: {
    en: 'A type gets a new method, which this object or class needs too if it is used as that type',
    zh: '某个类型新增了一个方法；如果这个对象或类被当作该类型使用，它也需要这个方法',
  },
  otherTarget: {
    en: '`{{name}}` is overridden, or has another implementation',
    zh: '`{{name}}` 被重写，或另有实现',
  },
  ownerUnset: {
    en: 'This id comes from the environment, and the lock is neither renewed nor released if it is unset',
    zh: '这个 ID 来自环境变量；如果它未设置，锁既不会续期也不会释放',
  },
  resetsState: {
    en: 'A leader that has lost its lock now resets state that other code may still need',
    zh: '失去锁的主节点现在会重置状态，而其他代码可能仍需要它',
  },
  shiftedArgument: {
    en: 'The token replaces this argument, which may be meant for a later parameter, such as the TTL',
    zh: '令牌会替换这个实参，而它可能是传给后面某个参数（例如 TTL）的',
  },
  skipsDuty: {
    en: 'A leader that has lost its lock now clears `{{name}}`, so this code may be skipped or run twice',
    zh: '失去锁的主节点现在会清除 `{{name}}`，这段代码因此可能被跳过或执行两次',
  },
  staleKeys: {
    en: 'This SET has stored keys without a TTL, which now refuse every request until you delete them',
    zh: '这条 SET 写入过没有 TTL 的键；在你删除它们之前，所有请求都会被拒绝',
  },
  testAliasesClient: {
    en: 'Your tests get another module in place of the client, which has to answer the new commands',
    zh: '测试中的客户端被换成了另一个模块，它必须能应答新的命令',
  },
  ttlMayBeMissing: {
    en: 'This TTL may be no number, which Redis refused, and which may now delete the lock or throw',
    zh: '这个 TTL 可能不是数字；Redis 原本会拒绝它，现在它可能删除锁或抛出错误',
  },
  ttlMayBeZero: {
    en: 'This TTL may be 0 or less, which EXPIRE accepts and SET refuses',
    zh: '这个 TTL 可能小于或等于 0；EXPIRE 接受这样的值，SET 则会报错',
  },
  unknownTarget: {
    en: 'An unknown object from here may provide `{{name}}`, which then has to take the token too',
    zh: '`{{name}}` 也可能由这里的未知对象提供；那样它也必须接收令牌',
  },
  wrapperDoesMore: {
    en: '`{{name}}` does more than send its command',
    zh: '`{{name}}` 不只是发送它的命令',
  },
} satisfies Texts<string>;
