/** The files of one analysis, each with its prescan. Another analysis may scan the same tree with other helpers. */
import { Files, type SourceFile } from '../../interpreter/files.ts';
import { isLibrary } from '../../knowledge/libraries.ts';
import type { Program } from '../../syntax.ts';
import type { ProjectView } from '../host.ts';
import { linkFile } from './imported-helpers.ts';
import type { Prescan } from './index.ts';

export class ScannedFiles extends Files {
  private readonly scans = new Map<Program, Prescan>();
  private readonly paths: Map<Program, string>;
  private readonly host: ProjectView;

  constructor(program: Program, host: ProjectView) {
    const paths = new Map([[program, host.path]]);
    const resolve: ProjectView['resolve'] = (from, source) => {
      const file = isLibrary(source) ? null : host.resolve(from, source);
      if (file && !paths.has(file.program)) paths.set(file.program, file.path);
      return file;
    };
    super(resolve, host.mayExport, host.scripts);
    this.paths = paths;
    this.host = host;
  }

  /** Admits a file that no import leads to, because it uses the analysed one. */
  admit({ path, program }: SourceFile): void {
    this.paths.set(program, path);
  }

  /** A file that only supplies constants is never scanned. */
  scan(program: Program): Prescan | undefined {
    let scan = this.scans.get(program);
    if (scan) return scan;
    const path = this.paths.get(program);
    if (path !== undefined) this.scans.set(program, (scan = linkFile({ path, program }, this.host)));
    return scan;
  }
}

/** The prescan of an analysis context's own file, or of a module in one of its runs. */
export function scanOf({ files, program }: { readonly files: Files; readonly program: Program }): Prescan {
  const scan = files instanceof ScannedFiles ? files.scan(program) : undefined;
  if (!scan) throw new Error('The file is not part of this analysis');
  return scan;
}
