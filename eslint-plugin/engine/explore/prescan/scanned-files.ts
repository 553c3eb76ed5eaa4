/** The files of one analysis, each with its prescan. Another analysis may scan the same tree with other helpers. */
import { Files } from '../../interpreter/files.js';
import { isLibrary } from '../../knowledge/libraries.js';
import type { Program } from '../../syntax.js';
import type { Host } from '../trace.js';
import { linkFile } from './imported-helpers.js';
import type { Prescan } from './index.js';

export class ScannedFiles extends Files {
  readonly scans: ReadonlyMap<Program, Prescan>;

  constructor(program: Program, host: Host) {
    const scans = new Map([[program, linkFile({ path: host.path, program }, host)]]);
    super(
      (from, source) => {
        const file = isLibrary(source) ? null : host.resolve(from, source);
        if (file && !scans.has(file.program)) scans.set(file.program, linkFile(file, host));
        return file;
      },
      host.mayExport,
      host.scripts,
    );
    this.scans = scans;
  }
}

/** The prescan of an analysis context's own file, or of a module in one of its runs. */
export function scanOf({ files, program }: { readonly files: Files; readonly program: Program }): Prescan {
  const scan = files instanceof ScannedFiles ? files.scans.get(program) : undefined;
  if (!scan) throw new Error('The file is not part of this analysis');
  return scan;
}
