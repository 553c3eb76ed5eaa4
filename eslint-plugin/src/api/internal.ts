/** The parts of the plugin that the extension bundles without the engine. They are no public interface. */
export { extractScripts, isComponent } from '../frontends/parse/components.ts';
export { MIN_NODE_MAJOR } from '../support/node-version.ts';
export { canonicalPath } from '../workspace/canonical-path.ts';
export { languageOfFile, LANGUAGES, needsFrontend } from '../workspace/languages.ts';
