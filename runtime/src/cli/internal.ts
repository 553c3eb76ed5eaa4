/** The parts of the command line that the extension bundles. They are no public interface. */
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
export { hunksBetween } from './lines.js';
export {
  addRuntime,
  findRuntimeSpec,
  listManifests,
  manifestFor,
  parseManifest,
  removeRuntime,
} from './manifest.js';
export { ancestorsOf, readOrEmpty, relativePath } from './paths.js';
export { findInstallRoot, installingAll, listLockFiles } from './project.js';
export { findLanguage, TEXTS as CLI_TEXTS } from './texts/index.js';
