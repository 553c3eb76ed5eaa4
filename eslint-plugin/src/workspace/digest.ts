/** Identifies a content, to notice changes. `node:crypto` is loaded on first use. */
export const digestOf = (content: string | Uint8Array): string =>
  process.getBuiltinModule('node:crypto').hash('sha256', content, 'base64url');
