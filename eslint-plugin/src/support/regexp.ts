/** Builds regular expressions from users' text. */
export const escapeRegExp = (text: string): string => text.replaceAll(/\W/g, '\\$&');

/** True if the glob matches the text. In the glob, `*` stands for any characters. */
export const matchesGlob = (glob: string, text: string): boolean =>
  new RegExp(`^${glob.split('*').map(escapeRegExp).join('.*')}$`, 's').test(text);
