/** What the user should do about each kind of gap. `{{lock}}` and `{{notALock}}` stand for the two comments. */
import type { GapName } from 'lockproof-engine';
import type { Text } from '../../support/text.ts';
import type { ProjectGap } from './texts.ts';

const SHORTEN: Text = {
  en: 'Move the work into a function of its own, so that less code stands between the acquire and the release',
  zh: '请把业务代码移到单独的函数里，让加锁和释放之间的代码少一些',
};

const REVIEW_CALLER: Text = {
  en: 'Check that in the named caller, and record your review with `{{lock}}` above the acquire',
  zh: '请在指出的调用方中确认这一点，再在加锁语句上方写 `{{lock}}`，表示已经检查过',
};

const IMPORT_HELPER: Text = {
  en: "Import the lock's helper where it is used, and call it directly",
  zh: '请在使用处导入加锁函数，并直接调用它',
};

export const SAY_WHETHER_LOCK: Text = {
  en: 'Write `{{lock}}` above this command to have it checked, or `{{notALock}}` if the key is not a lock',
  zh: '如果这个键是锁，请在这条命令上方写 `{{lock}}`，让它接受检查；否则写 `{{notALock}}`',
};

const OWN_VARIABLES: Text = {
  en: 'Keep the key and the token in local variables of the request, and pass both to the release',
  zh: '请把键和令牌保存在请求自己的局部变量中，并一起传给释放操作',
};

const OWN_TOKEN: Text = {
  en: 'Make the token with `crypto.randomUUID()` in the function that acquires',
  zh: '请在加锁的函数中用 `crypto.randomUUID()` 生成令牌',
};

const STOP_ON_LOSS: Text = {
  en: 'In your own code, test the stored owner or the reply of the renewal, and stop the work if the lock is lost',
  zh: '请在自己的代码中检查持有者或续期的返回值，并在锁丢失时停止业务',
};

const RELEASE_LAST: Text = {
  en: 'Do this work between the acquire and the release, and send the release yourself after it',
  zh: '请把这项业务放在加锁和释放之间，并在它结束之后自己发送释放命令',
};

const CLIENT_OPTIONS: Text = {
  en: 'Write the arguments in the call itself, as the installed client documents them',
  zh: '请按已安装客户端的文档，把参数直接写在调用中',
};

const COMPARE_OWNER: Text = {
  en: 'Replace that command by a script that compares the token first, or give it another key if it only handles data',
  zh: '请把那条命令换成先比较令牌的脚本；如果它只是处理数据，请改用另一个键',
};

/** Null where the remedy of the gap's obligation fits. */
export const GAP_REMEDIES: Readonly<Record<string, Text | null>> = {
  budgetExhausted: SHORTEN,
  clientUnsure: CLIENT_OPTIONS,
  commandNotChecked: COMPARE_OWNER,
  commandNotReached: COMPARE_OWNER,
  helperNotRead: {
    en: 'Import the helper from a file of the project, or name it in the `wrappers` setting',
    zh: '请从项目内的文件导入该函数，或在 `wrappers` 设置中列出它',
  },
  scriptNotRead: {
    en: 'Put the text of the script into a constant or a `.lua` file of the project, or check that it compares the token and write `{{lock}}` above the acquire',
    zh: '请把脚本内容放在项目内的常量或 `.lua` 文件中，或者确认它会比较令牌，再在加锁语句上方写 `{{lock}}`',
  },
  searchTooLarge: {
    en: 'Simplify the code at that place, so that fewer names and calls lead to its value',
    zh: '请简化那里的代码，减少得到该值所经过的变量和调用',
  },
  unresolvedImport: {
    en: 'Make that import resolve, by its path or by `paths` in tsconfig.json',
    zh: '请让该导入可以解析：改正它的路径，或在 tsconfig.json 中配置 `paths`',
  },
  callerNotFollowed: REVIEW_CALLER,
  clearedBeforeAcquire: {
    en: 'Remove the DEL before the acquire, and let the TTL end a stale lock',
    zh: '请删掉加锁之前的 DEL，让 TTL 来结束过期的锁',
  },
  deposedWorks: STOP_ON_LOSS,
  endsHeld: {
    en: 'Release the lock on that path too, or write `{{notALock}}` above the acquire if the key is meant to expire',
    zh: '请在那条路径上也释放锁；如果该键本来就要自然过期，请在加锁的上一行写 `{{notALock}}`',
  },
  failureIgnored: {
    en: 'Stop the request if the acquire fails with an error',
    zh: '加锁出错时请停止该请求',
  },
  guardNotFollowed: {
    en: "Put the script's DEL or EXPIRE under `if redis.call('get', KEYS[1]) == ARGV[1]`, with the token as that argument",
    zh: "请把脚本中的 DEL 或 EXPIRE 放在 `if redis.call('get', KEYS[1]) == ARGV[1]` 之下，并用令牌作为该参数",
  },
  handleNotFollowed: {
    en: 'Release the handle in the function that has acquired it',
    zh: '请在加锁的函数中释放这个句柄',
  },
  handoverNotFollowed: {
    en: 'Release the lock in a `finally` of your own code, outside that call',
    zh: '请在那次调用之外，在自己代码的 `finally` 中释放锁',
  },
  heldWithoutTtl: {
    en: 'Set the TTL in this command, or keep it with KEEPTTL',
    zh: '请在这条命令中设置 TTL，或用 KEEPTTL 保留它',
  },
  holderNotFollowed: REVIEW_CALLER,
  keyMentioned: {
    en: 'Run `lockproof check` on that file to see why it cannot be analysed',
    zh: '请对该文件运行 `lockproof check`，查看无法分析的原因',
  },
  lateOwnerWorks: STOP_ON_LOSS,
  listNotFollowed: OWN_VARIABLES,
  lossNotFollowed: {
    en: 'If that call does stop the work, record your review with `{{lock}}` above the acquire; otherwise throw or return when the lock is lost',
    zh: '如果那次调用确实会停止业务，请在加锁语句上方写 `{{lock}}`，表示已经检查过；否则请在锁丢失时抛出异常或返回',
  },
  mayNotBeLock: SAY_WHETHER_LOCK,
  mixedDialects: CLIENT_OPTIONS,
  mixinNotFollowed: {
    en: 'Check that the base class does not acquire this key, and then write `{{lock}}` above the acquire',
    zh: '请确认基类不会再次获取这个键，然后在加锁语句上方写 `{{lock}}`',
  },
  optionsNotRead: CLIENT_OPTIONS,
  optionsUnsure: CLIENT_OPTIONS,
  optionUnknown: CLIENT_OPTIONS,
  orderNotFollowed: RELEASE_LAST,
  overlapNotFollowed: OWN_TOKEN,
  prefixSkipped: {
    en: 'Send all commands of this lock through `sendCommand`, or none',
    zh: '这把锁的命令请全部通过 `sendCommand` 发送，或者全部不用它',
  },
  refusalNotFollowed: {
    en: 'Test the reply of the acquire in your own code, and return or throw if it did not get the lock',
    zh: '请在自己的代码中判断加锁的返回值，没有拿到锁时返回或抛出异常',
  },
  refusalOnlyLogged: {
    en: 'Return after the log line, unless the work is right without the lock',
    zh: '除非业务不持锁也正确，否则请在记录日志之后返回',
  },
  releaseDisturbed: OWN_VARIABLES,
  releaseFailed: {
    en: 'Check that this release gets the key and the token in the right order, and that its script deletes that key',
    zh: '请检查这次释放的键和令牌顺序是否正确，以及脚本删除的是否就是该键',
  },
  releaseNotSent: {
    en: 'Send this script when the leader stops',
    zh: '请在主节点停止时发送这段脚本',
  },
  releaseSkipped: {
    en: 'Release the lock in both branches',
    zh: '请在这个条件的两个分支中都释放锁',
  },
  releasedAtExit: {
    en: 'Release the lock when the work has ended',
    zh: '请在业务结束时释放锁',
  },
  restNotFollowed: SHORTEN,
  successorChanged: COMPARE_OWNER,
  tokenIsData: OWN_TOKEN,
  tokenNotFollowed: OWN_TOKEN,
  tokensMayCollide: OWN_TOKEN,
  ttlNotAccepted: {
    en: 'Pass a positive integer as the TTL',
    zh: '请传入正整数作为 TTL',
  },
  unconfirmed: {
    en: 'Run `lockproof check --preset strict` to see the finding and its fix',
    zh: '请运行 `lockproof check --preset strict` 查看该问题及其修复',
  },
  unreachedAcquire: IMPORT_HELPER,
  unresolvedReceiver: IMPORT_HELPER,
  workNotAwaited: {
    en: 'Await this call before the release',
    zh: '请在释放锁之前 await 这次调用',
  },
  workOutsideLock: RELEASE_LAST,
  acquireMissesKey: null,
  annotationUnused: null,
  defectNotReported: null,
  exitNotFollowed: null,
  indexIncomplete: null,
  keyEscapes: null,
  lifetimeNotFollowed: null,
  notShown: null,
  operandNotFollowed: null,
  refusalNotTested: null,
  refusedRequestWorks: null,
  releaseNotFollowed: null,
  valueEscapes: null,
} satisfies Record<GapName | ProjectGap, Text | null>;
