/** The parts of the command line that the extension bundles. They are no public interface. */
export { Discovery } from './check/discover.ts';
export { findDockerFaults } from './docker/faults.ts';
export { DOCKER_TEXTS } from './docker/texts.ts';
export {
  createConfigFinder,
  readLevels,
  usesLockproof,
  type ConfigFile,
  type EslintLevels,
} from './eslint-levels.ts';
export { messageOf, tryOrNull } from './shared/errors.ts';
export { createEslint } from './eslint.ts';
export { Changes } from './install/changes.ts';
export { findInstallObstacle, listsRuntime } from './install/manager.ts';
export { runInstall, type InstallOptions } from './install/run-install.ts';
export { placeTarball, type Tarball } from './install/tarball.ts';
export { INSTALL_TEXTS } from './install/texts.ts';
export { hunksBetween } from './lines.ts';
export { findDeclaredRuntime, findRuntimeSpec, listManifests, manifestFor } from './shared/manifest.ts';
export { addRuntime } from './edit-manifest.ts';
export { ancestorsOf, readOrEmpty, relativePath } from './shared/paths.ts';
export { findInstallRoot, installingAll, listLockFiles } from './workspaces.ts';
export { findLanguage } from './shared/texts.ts';
export { TEXTS as CLI_TEXTS } from './texts.ts';
