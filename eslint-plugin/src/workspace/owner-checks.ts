/** Selects a file without a lock word that may end or renew a hold which another file takes. */

const CHANGE = /\.(?:del|unlink|p?[eE]xpire)\(/;

/** A GET and its key, which may be a call such as `seatKey(show, seat)`. */
const READ = /\.get\(((?:[^,()\n]|\([^()\n]{0,80}\)){1,80})\)/g;

/** A cache compares what it has read with a literal, if at all. */
const COMPARISON = /(?<!null |undefined )[=!]==?(?![=\s]*(?:null\b|undefined\b|true\b|false\b|['"\d-]))/;

/** The refusals and the work of a route may stand between the GET and the change. */
const MAX_DISTANCE = 1_500;

/** True if a key is read, something is compared, and the same key is then deleted or renewed. */
export const mayCheckOwner = (text: string): boolean =>
  text.includes('.get(') &&
  CHANGE.test(text) &&
  [...text.matchAll(READ)].some(({ 1: key = '', index }) => {
    const rest = text.slice(index, index + MAX_DISTANCE);
    const changes = [`.del(${key})`, `.unlink(${key})`, `xpire(${key},`];
    const end = Math.max(...changes.map((change) => rest.lastIndexOf(change)));
    return end > 0 && COMPARISON.test(rest.slice(0, end));
  });
