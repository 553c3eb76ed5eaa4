/** Reads the format of every case that is kept in a file: a header, and then each file below a line `-- NAME --`. */

interface Archive {
  readonly header: string;
  /** Texts by their names, in the order of the archive. */
  readonly files: Readonly<Record<string, string>>;
}

/** @throws if a name occurs twice, because one of the two texts would go untested */
export function readTxtar(text: string): Archive {
  const [header = '', ...parts] = text.split(/^-- (.+) --\n/m);
  const files: Record<string, string> = {};
  for (let index = 0; index < parts.length; index += 2) {
    const [name = '', content = ''] = parts.slice(index, index + 2);
    if (Object.hasOwn(files, name)) throw new Error(`The archive has ${name} twice`);
    files[name] = content;
  }
  return { header, files };
}
