/**
 * Carries results to another process or thread, with everything that they have read. The receiver compares that with the disk as it
 * would after a change event, so stored results and those in memory are invalidated by the same code.
 */
import { attempt } from '../../workspace/errors.ts';
import type { Workspace, WorkspaceState } from '../../workspace/workspace.ts';
import type { Model } from '../interfaces.ts';

interface Snapshot {
  readonly workspace: WorkspaceState;
  /** By the id of the model. */
  readonly models: Map<string, object>;
  /** What the host has supplied beside the files. */
  readonly host: unknown;
}

/** Null if a result may not follow from its inputs alone, as after running out of memory. */
export function takeSnapshot(
  workspace: Workspace,
  models: readonly Model[],
  describeHost?: () => unknown,
): Uint8Array | null {
  if (models.some(({ hasFailed }) => hasFailed)) return null;
  try {
    workspace.poll(Infinity);
    for (const model of models) model.refresh();
    const snapshot: Snapshot = {
      models: new Map(models.map((model) => [model.id, model.exportState()])),
      workspace: workspace.exportState(),
      host: describeHost?.(),
    };
    return process.getBuiltinModule('node:v8').serialize(snapshot);
  } catch {
    // Bringing the helpers up to date may need a frontend or a valid configuration.
    return null;
  }
}

/**
 * Restores the workspace at once, and returns the function that restores each of its models.
 * @param compareHost marks what the host now supplies differently
 */
export function restoreSnapshot(
  workspace: Workspace,
  bytes: Uint8Array | null,
  compareHost?: (host: unknown) => void,
): (model: Model) => void {
  const snapshot = bytes && attempt(() => process.getBuiltinModule('node:v8').deserialize(bytes) as Snapshot);
  const { revision } = workspace.inputs;
  if (!snapshot || snapshot instanceof Error || !workspace.importState(snapshot.workspace))
    return () => undefined;
  compareHost?.(snapshot.host);
  const { models } = snapshot;
  return (model) => {
    const state = models.get(model.id);
    models.delete(model.id);
    if (state) model.importState(state, revision);
  };
}

/** Writing a snapshot costs about as much as reading this many changed files again. */
const MANY_FILES = 100;

/** False for a project without locks, and while the stored snapshot is nearly current. */
export const isWorthSaving = ({ store }: Workspace, models: readonly Model[]): boolean =>
  store.touchedFiles > MANY_FILES || models.some(({ hasUnsavedWork }) => hasUnsavedWork);
