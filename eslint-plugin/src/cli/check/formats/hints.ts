/** The commands that a run suggests next. They keep its scope, so that a pasted one edits no other files. */
import { formatCommand } from '../../shared/invocation.ts';
import type { CheckOptions } from '../options.ts';

const flag = (name: string, values: string | readonly string[] = []): string[] =>
  [values].flat().flatMap((value) => [`--${name}`, value]);

export const formatRerun = (options: CheckOptions, ...flags: string[]): string =>
  formatCommand(
    'check',
    ...options.paths.map((path) => path.replace(/^-/, './-')),
    ...flag('exclude', options.exclude),
    ...flag('since', options.since),
    ...flag('languages', options.languages?.join(',')),
    ...(options.trustsProject ? [] : ['--no-eslint-config']),
    ...flag('preset', options.preset),
    ...flag('rule', options.rules),
    ...flag('baseline', options.baseline),
    ...(options.usesConfiguredBaseline || options.baseline ? [] : ['--no-baseline']),
    ...flags,
  );
