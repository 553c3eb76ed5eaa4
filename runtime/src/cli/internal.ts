/** The parts of the command line that the extension bundles. They are no public interface. */
export { Discovery } from './check/discover.js';
export { findDockerFaults } from './docker/faults.js';
export { DOCKER_TEXTS } from './docker/texts.js';
export {
  createConfigFinder,
  readLevels,
  usesLockproof,
  type ConfigFile,
  type EslintLevels,
} from './eslint-levels.js';
export { messageOf, tryOrNull } from './errors.js';
export { createEslint } from './eslint.js';
export { planTest } from './init-test/plan.js';
export { Changes } from './install/changes.js';
export { findInstallObstacle, listsRuntime } from './install/manager.js';
export { runInstall, type InstallOptions } from './install/run-install.js';
export { placeTarball, type Tarball } from './install/tarball.js';
export { INSTALL_TEXTS } from './install/texts.js';
export { hunksBetween } from './lines.js';
export { addRuntime, findDeclaredRuntime, findRuntimeSpec, listManifests, manifestFor } from './manifest.js';
export { ancestorsOf, readOrEmpty, relativePath } from './paths.js';
export { findInstallRoot, installingAll, listLockFiles } from './project.js';
export { findLanguage, TEXTS as CLI_TEXTS } from './texts/index.js';
