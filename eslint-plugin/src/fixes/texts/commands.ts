/** Why a release or renewal cannot be rewritten, and what to review in one that can. */
import type { Texts } from '../../support/text.ts';

export const COMMAND_REASONS = {
  consumesKey: {
    en: 'this GETDEL may be meant to take the key from any holder: if it is a release, write it as a DEL',
    zh: '这条 GETDEL 可能有意取走任何持有者的键：如果它是释放锁，请改写成 DEL',
  },
  convertedReply: {
    en: 'this read does not return the stored text as it is: compare the owner and change the key in one script',
    zh: '这次读取返回的不是原样存储的文本：请在同一个脚本中比较持有者并修改键',
  },
  narrowClientType: {
    en: "the client's declared type lists only some commands: give it the type of the Redis client",
    zh: '客户端声明的类型只列出了部分命令：请改用 Redis 客户端自身的类型',
  },
  noScripts: {
    en: 'the Redis of this platform has no EVAL: WATCH the key, compare its value with the token, and change it in that transaction',
    zh: '这个平台的 Redis 不支持 EVAL：请先 WATCH 这个键，把它的值与令牌比较，再在该事务中修改它',
  },
  optionalCheck: {
    en: 'the owner is checked only if a token is passed: make the token required, and give any forced release a function of its own',
    zh: '只有传入令牌时才会检查持有者：请把令牌改为必填，并把强制释放放到单独的函数里',
  },
  otherWrapper: {
    en: 'the call of the wrapper may also run this function, which the fix cannot adapt: give each implementation a sibling that compares a token, and call that',
    zh: '对封装函数的调用也可能执行这个函数，而修复无法改写它：请为每个实现添加一个比较令牌的函数，并改为调用它',
  },
  readNotKept: {
    en: 'the value that was read is not available at the command: store it in a constant above the check',
    zh: '读到的值在命令处不可用：请在检查之前把它存入一个常量',
  },
  scriptFallback: {
    en: 'this command runs when a script has failed, so another script may fail too: remove it and let the lock expire, or compare the token under WATCH',
    zh: '这条命令在脚本失败后才执行，换成另一个脚本也可能失败：请删掉它，让锁自行过期，或在 WATCH 之下比较令牌',
  },
  sharedWithPrecaution: {
    en: 'another request also sends this release after the holder has, and then 0 is no loss: return the reply, and check it where the holder releases',
    zh: '另一个请求会在持有者释放之后再发送这次释放，那时返回 0 并不表示丢锁：请返回结果，并在持有者释放锁的地方检查',
  },
  unreadScript: {
    en: 'the script does more than delete the lock: pass it the token, and compare that with GET before its DEL',
    zh: '脚本不只是删除锁：请把令牌传给脚本，并在 DEL 之前与 GET 的结果比较',
  },
  unreadTtl: {
    en: 'the renewal does not set a plain duration: write it as EXPIRE or PEXPIRE without options',
    zh: '续期设置的不是单纯的时长：请改写成不带选项的 EXPIRE 或 PEXPIRE',
  },
  writtenAfterRead: {
    en: 'the request writes the key after it has read it, so the value that was checked is gone: check and write the key, with its TTL, in one script',
    zh: '请求在读取之后又写入了这个键，检查过的值已不存在：请在同一个脚本中检查并写入这个键及其 TTL',
  },
  wrapperDoesMore: {
    en: 'the wrapper does more than send this command: add a second function that compares a token in a script, and call that here',
    zh: '封装函数不只是发送这条命令：请在它旁边添加一个用脚本比较令牌的函数，并在这里调用',
  },
  wrapperOutOfReach: {
    en: "the caller's type or import would not include the new function that compares the token: add such a function to the wrapper and to that type or import, and call it here",
    zh: '调用方的类型或导入中不会有封装函数的副本：请在两处都添加“比较后删除”的函数，并在这里调用',
  },
  wrongClientType: {
    en: "the client is declared with one library's type, but its provider makes another library's client: change one of the two",
    zh: '客户端声明的是一个库的类型，而它的提供者创建的是另一个库的客户端：请修改其中之一',
  },
} satisfies Texts<string>;

export const COMMAND_CHANGES = {
  claimsSuccess: {
    en: 'The helper goes on reporting success for a lock that was lost',
    zh: '锁已丢失时，辅助函数仍会报告成功',
  },
  customSetting: {
    en: 'Another client has a setting that changes replies, which this one must not share',
    zh: '另一个客户端有会改变返回值的设置，这个客户端不能使用该设置',
  },
  leavesUnused: {
    en: 'This value is no longer used, and stays because computing it may have side effects',
    zh: '这个值不再被使用；因为计算它可能有副作用，所以予以保留',
  },
  stubClient: {
    en: 'The client may also be this stand-in, which needs an `eval` that answers the script',
    zh: '客户端也可能是这个替代对象，需要为它添加能响应该脚本的 `eval`',
  },
  unknownWrapper: {
    en: 'An unknown object from here may be used in place of the wrapper, and must then store the token unchanged and have any method that the fix adds',
    zh: '这里的实现可能取代封装函数；届时它必须原样存储令牌，并具有修复新增的方法',
  },
  widerInterface: {
    en: 'An interface gets a new method, which its implementations in tests or other packages need too',
    zh: '接口新增了一个方法，这里的实现也需要加上它',
  },
  unknownSpelling: {
    en: 'The client could not be traced to its package, and must read NX in this spelling',
    zh: '无法确定客户端来自哪个包，它必须能识别这种写法的 NX',
  },
} satisfies Texts<string>;
