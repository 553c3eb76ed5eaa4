/** What to review in the fix of an acquire that has no release. */
import type { Texts } from '../../support/text.ts';

export const LONE_ACQUIRE_CHANGES = {
  keyNotSpelled: {
    en: 'The key is not spelled out, so other code that uses it could not be searched for',
    zh: '键没有写成字面文本，因此无法查找其他使用它的代码',
  },
  keyUsedElsewhere: {
    en: 'Other code uses this key, which now holds a random token',
    zh: '还有其他代码在使用这个键，而它现在保存的是随机令牌',
  },
  leaseTtl: {
    en: 'The TTL of a lease has to be an integer between 100 ms and 100 years',
    zh: '租约的 TTL 必须是介于 100 毫秒和 100 年之间的整数',
  },
  returnsLease: {
    en: 'The function now returns a lease or null, and its callers have to release that lease',
    zh: '这个函数现在返回租约或 null，调用方需要释放该租约',
  },
  unseenScript: {
    en: 'The script that is replaced could not be read, and must do nothing but compare the token and delete the key',
    zh: '无法读取被替换的脚本，它必须只是比较令牌并删除该键',
  },
  tokenUnused: {
    en: 'No release compares the new token yet',
    zh: '目前还没有释放操作会比较这个新令牌',
  },
} satisfies Texts<string>;
