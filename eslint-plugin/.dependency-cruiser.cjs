/** The layers of `src/`, top first. A folder imports only those below it, types included. */
const LAYERS = [
  'cli',
  'eslint',
  'api',
  'languages',
  'rules',
  'fixes',
  'project',
  'locks',
  'semantic',
  'frontends',
  'workspace',
  'support',
];

/** The parts of `src/project/`, in the same order. */
const PROJECT_PARTS = [
  'model',
  'open-file',
  'description',
  'verdict',
  'host',
  'key-search',
  'helpers',
  'cache',
  'interfaces',
  'records',
];

/** The folders of `src/fixes/javascript/`, in the same order. The files beside them may import any. */
const FIXER_PARTS = [
  'half',
  'renewal',
  'local',
  'owner',
  'atomic',
  'token',
  'ordering',
  'tests',
  'command',
  'wrapper',
  'clean-up',
  'text',
  'import',
];

const FIXER = '^eslint-plugin/src/fixes/javascript/';
const inFixerParts = (names) => `${FIXER}(${names.join('|')})/`;
const inProjectParts = (names) => `^eslint-plugin/src/project/(${names.join('|')})(/|[.]ts$)`;
const inFolders = (names) => `^eslint-plugin/src/(${names.join('|')})/`;

module.exports = {
  forbidden: [
    ...LAYERS.map((layer, index) => ({
      name: `${layer}-imports-higher-layer`,
      severity: 'error',
      from: { path: inFolders([layer]) },
      to: { path: '^eslint-plugin/src/(?!install-folder)', pathNot: inFolders(LAYERS.slice(index)) },
    })),
    {
      name: 'folder-is-no-layer',
      severity: 'error',
      from: { path: '^eslint-plugin/src/[^/]+/', pathNot: inFolders(LAYERS) },
      to: {},
    },
    {
      name: 'shared-cli-imports-analyser',
      comment: 'The runtime bundles this folder for its own commands.',
      severity: 'error',
      from: { path: inFolders(['cli/shared']) },
      to: { pathNot: inFolders(['cli/shared', 'support']) },
    },
    ...PROJECT_PARTS.map((part, index) => ({
      name: `project-${part}-imports-higher-part`,
      severity: 'error',
      from: { path: inProjectParts([part]) },
      to: { path: inFolders(['project']), pathNot: inProjectParts(PROJECT_PARTS.slice(index)) },
    })),
    {
      name: 'file-is-in-no-project-part',
      severity: 'error',
      from: { path: inFolders(['project']), pathNot: inProjectParts(PROJECT_PARTS) },
      to: {},
    },
    ...FIXER_PARTS.map((part, index) => ({
      name: `fixer-${part}-imports-higher-part`,
      severity: 'error',
      from: { path: inFixerParts([part]) },
      to: { path: FIXER, pathNot: inFixerParts(FIXER_PARTS.slice(index)) },
    })),
    {
      name: 'folder-is-no-fixer-part',
      severity: 'error',
      from: { path: `${FIXER}[^/]+/`, pathNot: inFixerParts(FIXER_PARTS) },
      to: {},
    },
    {
      name: 'files-import-each-other',
      comment: 'Lowering and the semantic queries recurse as the syntax does, so their files may.',
      severity: 'error',
      from: {
        path: '^eslint-plugin/src/',
        pathNot: inFolders(['frontends/(go|java|python)', 'semantic']),
      },
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
  ],
  options: { tsPreCompilationDeps: true, includeOnly: '^eslint-plugin/src/' },
};
