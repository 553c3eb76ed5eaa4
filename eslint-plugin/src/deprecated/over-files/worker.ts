/** The thread behind the deprecated `repairOverFiles`. */
import { parentPort, workerData } from 'node:worker_threads';
import { createProject } from '../../api/index.ts';
import type { Order, Outcome } from './index.ts';

async function planOrder({ folder, parts: [{ file, releases }], texts }: Order): Promise<Outcome> {
  const project = createProject({
    root: folder,
    preset: 'strict',
    configFor: () => ({ settings: { addsRuntime: true } }),
  });
  for (const [path, text] of texts) project.setText(path, text);
  const { findings } = await project.summarize(file, { explicit: true });
  const finding = findings.find(
    ({ range, messageId }) => messageId === 'blindDelete' && releases.some(([start]) => start === range[0]),
  );
  if (!finding) return { file, line: null, what: 'the release is no longer reported' };
  const fix = await project.planFix(finding);
  if (fix.kind === 'declined')
    return { file: fix.blockedAt?.path ?? file, line: fix.blockedAt?.line ?? null, what: fix.message.en };
  return {
    texts: new Map(fix.files.map(({ path, after }) => [path, after])),
    before: new Map(fix.files.map(({ path, before }) => [path, before])),
  };
}

void planOrder(workerData as Order).then((outcome) => parentPort?.postMessage(outcome));
