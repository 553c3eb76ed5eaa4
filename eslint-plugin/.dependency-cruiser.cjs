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

/** The parts of `src/fixes/`, in the same order: the planner calls the writers, whose drafts name the texts. */
const FIXES_PARTS = [
  'index',
  'race',
  'affected-locks',
  'repairs',
  'plan',
  'tree-sitter',
  'javascript',
  'request',
  'draft',
  'format',
  'manifest',
  'runtime-offer',
  'result',
  'texts',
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
const inFolders = (names) => `^eslint-plugin/src/(${names.join('|')})/`;

/** Each part of a layer is a folder or a file, and imports only the parts after it. */
function orderParts(layer, parts) {
  const inParts = (names) => `^eslint-plugin/src/${layer}/(${names.join('|')})(/|[.]ts$)`;
  return [
    ...parts.map((part, index) => ({
      name: `${layer}-${part}-imports-higher-part`,
      severity: 'error',
      from: { path: inParts([part]) },
      to: { path: inFolders([layer]), pathNot: inParts(parts.slice(index)) },
    })),
    {
      name: `file-is-in-no-${layer}-part`,
      severity: 'error',
      from: { path: inFolders([layer]), pathNot: inParts(parts) },
      to: {},
    },
  ];
}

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
    ...orderParts('project', PROJECT_PARTS),
    ...orderParts('fixes', FIXES_PARTS),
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
