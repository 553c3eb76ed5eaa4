/** Decides which findings the user's exclusions and levels hide, where the analysis of a finding's own file cannot tell. */
import type { Finding } from '../../api/index.ts';
import { Analyzer } from './analyzer.ts';
import { readEslintConfigs } from './eslint-config.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

/**
 * Returns a test for these findings. A file is silent if the user has left it out, or turned the rule off for it. That hides its own
 * findings, and one that has moved to a helper from silent files alone. Leaving out a helper also hides what follows from it.
 */
export async function createHiddenTest(
  findings: readonly Finding[],
  { isLeftOut }: Selection,
  context: RunContext,
): Promise<(finding: Finding) => boolean> {
  const paths = findings.flatMap(({ path, formerFiles = [] }) => [path, ...formerFiles]);
  const configured = await configureFor([...new Set(paths)], context);
  return ({ path, rule, cause, formerFiles }) => {
    // If a comment has turned the rule on, ESLint's levels do not matter.
    const isSilent = (file: string): boolean =>
      isLeftOut(file) ||
      (!configured.project.baselines.isChecked({ file, rule }) &&
        context.analyzer.project.baselines.isChecked({ file: path, rule }));
    return isSilent(path) || !!formerFiles?.every(isSilent) || (!!cause && isLeftOut(cause.path));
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
