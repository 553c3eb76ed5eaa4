/** Decides which findings the user's exclusions and levels hide, where the analysis of a finding's own file cannot tell. */
import type { Finding } from '../../api/index.ts';
import { Analyzer } from './analyzer.ts';
import { readEslintConfigs } from './eslint-config.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

/**
 * Returns a test for these findings. One is hidden if the user has left its file out, or turned its rule off there. Leaving out a helper
 * also hides what follows from it.
 */
export async function createHiddenTest(
  findings: readonly Finding[],
  { isLeftOut }: Selection,
  context: RunContext,
): Promise<(finding: Finding) => boolean> {
  const configured = await configureFor([...new Set(findings.map(({ path }) => path))], context);
  return ({ path, rule, cause }) => {
    // If a comment has turned the rule on, ESLint's levels do not matter.
    const isRuleOff =
      !configured.project.baselines.isChecked({ file: path, rule }) &&
      context.analyzer.project.baselines.isChecked({ file: path, rule });
    return isLeftOut(path) || isRuleOff || (!!cause && isLeftOut(cause.path));
  };
}

/** An analyser that also knows ESLint's levels for these files. That of the run gives an unselected file those of its project. */
async function configureFor(
  paths: readonly string[],
  { analyzer, options, texts }: RunContext,
): Promise<Analyzer> {
  const { setup } = analyzer;
  const unread = options.trustsProject ? paths.filter((path) => !setup.configs.has(path)) : [];
  const { configs } = await readEslintConfigs(unread, texts);
  if (configs.size === 0) return analyzer;
  return new Analyzer({
    ...setup,
    configs: new Map([...configs, ...setup.configs]),
    cacheFolder: undefined,
  });
}
