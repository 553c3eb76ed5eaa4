/** The language status item: the result for the active document. */
import {
  l10n,
  languages,
  LanguageStatusSeverity,
  window,
  workspace,
  type Command,
  type TextDocument,
} from 'vscode';
import { State } from 'vscode-languageclient/node';
import type { StatusParams } from '../protocol/messages.ts';
import { LOCKPROOF } from '../protocol/names.ts';
import type { Findings } from './findings.ts';
import { DOCUMENTS } from './language-client.ts';
import type { Server } from './server.ts';

const DEFAULTS = { detail: '', severity: LanguageStatusSeverity.Information, busy: false };

type Label = Partial<typeof DEFAULTS> & { readonly text: string; readonly tooltip?: string };

export function showStatus(server: Server, findings: Findings): { dispose(): unknown }[] {
  const item = languages.createLanguageStatusItem(`${LOCKPROOF}.status`, DOCUMENTS);
  item.name = 'Lockproof';
  const labelOf = (document: TextDocument | undefined): Label => {
    if (server.client.state === State.Starting) return { text: l10n.t('Starting'), busy: true };
    if (server.client.state !== State.Running)
      return {
        text: l10n.t('Not running'),
        detail: l10n.t('See the output for the reason.'),
        severity: LanguageStatusSeverity.Error,
      };
    if (!document) return { text: '' };
    const { uri, version } = document;
    const status = server.statusOf(uri.toString());
    const waitsForSave = workspace.getConfiguration(LOCKPROOF, uri).get('run') === 'onSave';
    if (waitsForSave && status?.state === 'clean' && status.version !== version)
      return { text: l10n.t('Not checked'), detail: l10n.t('Your edits are checked when you save them.') };
    // The first analysis in a large project takes seconds.
    return status
      ? labelOfDocument(status, findings.hiddenIn(uri))
      : { text: l10n.t('Checking'), busy: true };
  };

  const update = () => {
    const { text, tooltip, ...label } = labelOf(window.activeTextEditor?.document);
    // The hover lists the items of all extensions, and does not show their names.
    Object.assign(item, DEFAULTS, label, { text: text ? l10n.t('Lockproof: {0}', text) : 'Lockproof' });
    item.command = { ...commandOf(server.client.state), ...(tooltip && { tooltip }) };
  };
  update();
  return [
    item,
    server.onDidChangeState(update),
    server.onDidCheck(update),
    window.onDidChangeActiveTextEditor(update),
    workspace.onDidChangeTextDocument(({ document }) => {
      if (document === window.activeTextEditor?.document) update();
    }),
    languages.onDidChangeDiagnostics(update), // the number of hidden duplicates may have changed
  ];
}

function commandOf(state: State): Command {
  return state === State.Running || state === State.Starting
    ? { command: `${LOCKPROOF}.showOutput`, title: l10n.t('Output') }
    : { command: `${LOCKPROOF}.restartServer`, title: l10n.t('Restart') };
}

function labelOfDocument({ state, findings, ms, reason = '' }: StatusParams, hidden: number): Label {
  const time = `${Math.round(ms)} ms`;
  const detail = reason || (hidden > 0 ? l10n.t('{0} shown by another extension, {1}', hidden, time) : time);
  switch (state) {
    case 'clean':
      // What a pass rests on takes several sentences, which would push the link out of the hover.
      return { text: l10n.t('No wrong lock'), detail: time, tooltip: reason };
    case 'findings':
      return { text: findings === 1 ? l10n.t('1 finding') : l10n.t('{0} findings', findings), detail };
    case 'inconclusive':
      return { text: l10n.t('A lock needs review'), detail: reason };
    case 'skipped':
      return { text: l10n.t('Not checked'), detail: reason };
    case 'failed':
    case 'quarantined':
      return {
        text: l10n.t('Could not be checked'),
        detail: reason,
        severity: LanguageStatusSeverity.Warning,
      };
  }
}
