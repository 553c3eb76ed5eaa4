/** What the server shares with the command line. */
export * from '../../../eslint-plugin/src/cli/internal.ts';
export { planTest } from '../../../runtime/src/cli/init-test/plan.ts';
export { TEXTS as TOOL_TEXTS } from '../../../runtime/src/cli/texts.ts';
