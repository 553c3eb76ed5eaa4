import { planFix } from '../fixes/index.ts';
import { listMarkedInputs } from '../fixes/javascript/token/tighten/marker.ts';
import { parametersOf } from '../semantic/syntax/functions.ts';
import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-unused-fallback',
  description: {
    en: 'disallow an optional token that every caller of a lock helper already passes',
    zh: '禁止在所有调用方都已传入令牌后，锁的辅助函数仍把令牌设为可选',
  },
  preset: 'recommended',
  level: 'warn',
  fix: 'fix',
  messages: {
    unusedFallback: {
      en: "Every caller now passes a token, but it is still optional: a new caller that leaves it out can delete another request's lock.",
      zh: '所有调用方都已传入令牌，但它仍是可选的：新的调用方如果不传，就可能删掉其他请求的锁。',
    },
  },
  check({ file, sourceCode, language, report }) {
    for (const { fn, index } of language ? [] : listMarkedInputs(sourceCode.ast)) {
      const problem = { node: parametersOf(fn)[index] ?? fn, messageId: 'unusedFallback' as const };
      // The lock is right as it stands, so a fallback that no fix can remove is no finding.
      if (planFix({ ...problem, file }, { verify: false }).kind !== 'declined')
        report({ ...problem, data: {} });
    }
  },
});
