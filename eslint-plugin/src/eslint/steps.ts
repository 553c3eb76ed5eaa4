/**
 * ESLint fixes a helper and its callers in steps, which may take several runs. In between, the helper and each caller have findings.
 * Only one for each file that can move next is reported, so that no run ends with more errors than it began with.
 */
import type { Rule } from 'eslint';
import { hasTrait, isTokenDefect } from 'lockproof-engine';
import { isBetweenSteps } from '../fixes/javascript/token/tighten/marker.ts';
import { findFallbackUser } from '../project/helpers/fallback-users.ts';
import type { OpenFile } from '../project/interfaces.ts';
import type { Report } from '../rules/define-rule.ts';
import { fileOf } from '../semantic/sources.ts';
import { allDirectivesOf } from './former-rules.ts';

const textsWithStep = new WeakSet<object>();

export function isLeftToOtherStep(
  source: Rule.RuleContext['sourceCode'],
  rule: string,
  file: OpenFile,
  report: Report,
): boolean {
  const { messageId, cause, node, range, finding } = report;
  const isOfMove =
    isTokenDefect(messageId) || hasTrait(messageId, 'ofCommand') || messageId === 'unusedFallback';
  if (!isOfMove || !isBetweenSteps(cause ?? node) || allDirectivesOf(source).isDisabled(rule, range))
    return false;
  const caller = !cause && finding && findFallbackUser(file, finding);
  if (textsWithStep.has(source) || (caller && fileOf(caller).path !== file.path)) return true;
  textsWithStep.add(source);
  return false;
}
