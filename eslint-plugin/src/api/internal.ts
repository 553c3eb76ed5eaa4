/** The parts of the plugin that the extension and the command line bundle without the engine. They are no public interface. */
export { extractScripts, isComponent } from '../frontends/parse/components.js';
export { majorOfNode, MIN_NODE_MAJOR } from '../support/node-version.js';
export { canonicalPath } from '../workspace/canonical-path.js';
export { languageOfFile, LANGUAGES, needsFrontend } from '../workspace/languages.js';
