/** The parts of the plugin that the extension bundles without the engine. They are no public interface. */
export { extractScripts, isComponent } from '../frontends/parse/components.js';
export { canonicalPath } from '../workspace/canonical-path.js';
export { languageOfFile, LANGUAGES, needsFrontend } from '../workspace/languages.js';
