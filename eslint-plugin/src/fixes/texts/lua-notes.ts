/** Why a fix sends Lua through the client, in a project that has the runtime. */
import type { Text, Texts } from '../../support/text.ts';

const because = (en: string, zh: string): Text => ({
  en: `The fix sends Lua instead of calling lockproof, because ${en}`,
  zh: `修复没有调用 lockproof，而是直接发送 Lua 脚本，因为${zh}`,
});

export const LUA_NOTES = {
  luaForBatch: because('the command is sent in a pipeline or a transaction', '这条命令在管道或事务中发送'),
  luaForCallback: because('the command answers a callback', '这条命令通过回调返回结果'),
  luaForClient: because(
    'lockproof may not accept this client or its type',
    ' lockproof 可能不接受这个客户端或它的类型',
  ),
  luaForPrefix: because(
    "lockproof adds the client's `keyPrefix`, and `sendCommand` does not",
    ' lockproof 会加上客户端的 `keyPrefix`，而 `sendCommand` 不会',
  ),
  luaForDevDependency: because(
    "lockproof is not among this package's `dependencies`",
    '这个包的 `dependencies` 中没有 lockproof',
  ),
  luaForKey: because('the key may not be a string', '这个键可能不是字符串'),
  luaForNewValue: because(
    'the command also writes the key, which a renewal of lockproof never does',
    '这条命令还会写入该键，而 lockproof 的续期从不写入',
  ),
  luaForNonHolders: because(
    'requests that do not hold the lock send this command too, and lockproof would report that as a loss',
    '未持有锁的请求也会发送这条命令，而 lockproof 会把它报告为丢锁',
  ),
  luaForOldNode: because(
    'the project allows a version of Node.js that lockproof does not support',
    '项目允许使用 lockproof 不支持的 Node.js 版本',
  ),
  luaForOrder: because(
    'nothing waits for the command, and lockproof would run its handlers later',
    '没有代码等待这条命令，而 lockproof 会让它的回调更晚执行',
  ),
  luaForOtherCommand: because('another command of this lock needs a script', '这把锁的另一条命令需要脚本'),
  luaForRecord: because(
    'only the client can serialise the value that is compared',
    '只有客户端能序列化要比较的值',
  ),
} satisfies Texts<string>;

export type LuaNote = keyof typeof LUA_NOTES;
