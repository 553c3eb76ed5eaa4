import { readFile } from 'node:fs/promises';

const FIRST_SENTENCE = /^## (?:Why|为什么)\n+(.+?(?:\.(?= )|。|$))/m;

/** Reads why a rule matters from its packaged page. */
export const readRationale = async (page: string): Promise<string> =>
  FIRST_SENTENCE.exec(await readFile(new URL(page), 'utf8'))?.[1] ?? '';
