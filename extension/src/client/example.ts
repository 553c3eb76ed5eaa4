/** Opens the walkthrough's wrong lock in an untitled document. */
import { l10n, window, workspace } from 'vscode';

export async function openExample(): Promise<void> {
  const content = `import { Redis } from 'ioredis';

const redis = new Redis();

// ${l10n.t('Put the cursor on the underlined code and press Ctrl+. (Cmd+. on a Mac).')}
export async function placeOrder(orderId: string, takeFromStock: () => Promise<void>) {
  const key = \`order:lock:\${orderId}\`;
  const locked = await redis.set(key, 'lock-owner', 'PX', 8000, 'NX');
  if (!locked) return;
  try {
    await takeFromStock();
  } finally {
    await redis.del(key);
  }
}
`;
  await window.showTextDocument(await workspace.openTextDocument({ language: 'typescript', content }));
}
