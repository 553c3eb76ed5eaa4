/** What the verifier has seen the fixed code do differently, and in which of its runs. */
import type { EffectChange, Situation } from '../../../engine/index.ts';
import type { Text, Texts } from '../../support/text.ts';

const SITUATIONS: Texts<Situation> = {
  usual: { en: 'In a simulated run without a fault', zh: '在没有故障的模拟运行中' },
  busy: { en: 'In a simulated run with the lock busy', zh: '在锁被占用的模拟运行中' },
  downAtAcquire: { en: 'In a simulated run with Redis down', zh: '在 Redis 不可用的模拟运行中' },
  downLater: {
    en: 'In a simulated run with Redis down after the acquire',
    zh: '在加锁后 Redis 不可用的模拟运行中',
  },
};

const EFFECTS: Texts<EffectChange> = {
  result: { en: 'returns another value', zh: '返回的值不同' },
  newError: { en: 'throws where the old code returned', zh: '会在原代码正常返回的地方抛出错误' },
  noError: { en: 'returns where the old code threw', zh: '会在原代码抛出错误的地方正常返回' },
  otherError: { en: 'throws another error', zh: '抛出的错误不同' },
  log: { en: 'logs other lines', zh: '输出的日志不同' },
  work: { en: 'makes other calls or writes', zh: '执行的调用或写入不同' },
};

export const EFFECT_CHANGES = Object.fromEntries(
  Object.entries(SITUATIONS).flatMap(([situation, when]) =>
    Object.entries(EFFECTS).map(([effect, what]) => [
      `${situation}:${effect}`,
      { en: `${when.en}, the fixed code ${what.en}`, zh: `${when.zh}，修复后的代码${what.zh}` },
    ]),
  ),
) as Record<`${Situation}:${EffectChange}`, Text>;
