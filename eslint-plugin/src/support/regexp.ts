/** Matches patterns that come from users' text. */
export { matchesGlob } from 'lockproof-engine/glob';

export const escapeRegExp = (text: string): string => text.replaceAll(/\W/g, '\\$&');
