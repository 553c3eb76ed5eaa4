/** The commands that a run suggests next. They keep its scope, so that a pasted one edits no other files. */
import { formatCommand } from '../../invocation.js';
import type { CheckOptions } from '../options.js';
import { RENEWAL_RULE } from '../renewal.js';

const flag = (name: string, values: string | readonly string[] = []): string[] =>
  [values].flat().flatMap((value) => [`--${name}`, value]);

const scopeOf = ({ paths, exclude, since, languages, trustsProject }: CheckOptions): string[] => [
  ...paths.map((path) => path.replace(/^-/, './-')),
  ...flag('exclude', exclude),
  ...flag('since', since),
  ...flag('languages', languages?.join(',')),
  ...(trustsProject ? [] : ['--no-eslint-config']),
];

export const formatRerun = (options: CheckOptions, ...flags: string[]): string =>
  formatCommand(
    'check',
    ...scopeOf(options),
    ...flag('preset', options.preset),
    ...flag('rule', options.rules),
    ...flag('baseline', options.baseline),
    ...(options.usesConfiguredBaseline || options.baseline ? [] : ['--no-baseline']),
    ...flags,
  );

export const formatRenewalCommand = (options: CheckOptions): string =>
  formatCommand('check', ...scopeOf(options), '--rule', RENEWAL_RULE, '--fix', '--unsafe-fixes');
