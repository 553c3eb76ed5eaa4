export const LINES: Readonly<Record<'oldest' | 'newest', { readonly codeServer: string }>>;
