/** What the live tools share with the plugin's commands. The build copies it into this package, which has no dependencies. */
export {
  commandDefiner,
  EXIT,
  Problem,
  type Call as SharedCall,
  type Command,
  type Options,
  type Runner,
} from '../../../eslint-plugin/src/cli/shared/command.ts';
export {
  isPluginCommand,
  PLUGIN_COMMANDS,
  splitArguments,
} from '../../../eslint-plugin/src/cli/shared/commands.ts';
export { messageOf, tryOrNull } from '../../../eslint-plugin/src/cli/shared/errors.ts';
export { formatCommand, quote } from '../../../eslint-plugin/src/cli/shared/invocation.ts';
export { parseManifest, type Manifest } from '../../../eslint-plugin/src/cli/shared/manifest.ts';
export { relativePath } from '../../../eslint-plugin/src/cli/shared/paths.ts';
export { runProcess } from '../../../eslint-plugin/src/cli/shared/process.ts';
export { findPackage, installing } from '../../../eslint-plugin/src/cli/shared/project.ts';
export { reportErrors, runCommand } from '../../../eslint-plugin/src/cli/shared/run.ts';
export { rowsOf, singleLine, wrapped } from '../../../eslint-plugin/src/cli/shared/terminal.ts';
export { catalog as COMMON_CATALOG } from '../../../eslint-plugin/src/cli/shared/texts.ts';
export { writeFiles, writeOutput } from '../../../eslint-plugin/src/cli/shared/write-files.ts';
export { localize, message, type Localized } from '../../../eslint-plugin/src/support/text.ts';
export { NAME as PLUGIN } from '../../../eslint-plugin/src/support/version.ts';
