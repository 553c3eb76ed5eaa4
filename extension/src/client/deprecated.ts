/** Deprecated commands. They are hidden from the palette, and keep working for key bindings, tasks and command links, such as the panel's. */
import { l10n, window, type ExtensionContext } from 'vscode';
import { openRulePage } from './rule-pages.ts';
import type { WorkspaceScan } from './scan.ts';

export function deprecatedCommands(
  context: ExtensionContext,
  scan: WorkspaceScan,
): Record<string, (...args: never[]) => unknown> {
  return {
    clearScanResults: () => scan.clear(),
    openRulePage: async (rule?: unknown) => {
      const chosen = typeof rule === 'string' ? rule : await pickRule(context);
      if (chosen) await openRulePage(chosen, context.extensionUri);
    },
  };
}

interface Manifest {
  contributes: {
    configuration: {
      properties: { 'lockproof.rules': { properties: Record<string, { description: string }> } };
    };
  };
}

/** Lists the rules from the manifest, which VS Code has already translated. */
async function pickRule({ extension }: ExtensionContext): Promise<string | undefined> {
  const { contributes } = extension.packageJSON as Manifest;
  const rules = contributes.configuration.properties['lockproof.rules'].properties;
  const items = Object.entries(rules).map(([label, { description }]) => ({ label, detail: description }));
  const placeHolder = l10n.t('Select a rule');
  return (await window.showQuickPick(items, { placeHolder, matchOnDetail: true }))?.label;
}
