/** How many syntax trees and analyses a model keeps in memory. */
import { readHeapLimit } from '../../frontends/parse/limits.ts';
import type { SourceFile } from '../../semantic/sources.ts';
import { BoundedCache } from './bounded-cache.ts';
import type { Inputs } from '../../workspace/inputs.ts';
import type { OpenFile } from '../interfaces.ts';

/** In characters of source. A tree takes about 40 bytes per character. */
const TREE_CAPACITY = 2_500_000;
/** The scopes and facts that come with a tree, however short its file is. */
const TREE_OVERHEAD = 2_000;
/** In interpreter steps of the traces that are kept. */
const ANALYSIS_CAPACITY = 700_000;
const ANALYSIS_OVERHEAD = 500;
/** A cache grows to hold what one request needs, but trees, traces and fix plans must fill only a part of the heap. */
const HEAP_BYTES = { perCharacter: 400, perStep: 3_000 };

export const createTreeCache = (inputs: Inputs): BoundedCache<SourceFile | Error> =>
  new BoundedCache(
    inputs,
    TREE_CAPACITY,
    (file) => (file instanceof Error ? 1 : file.sourceCode.ast.range[1] + TREE_OVERHEAD),
    readHeapLimit() / HEAP_BYTES.perCharacter,
  );

export const createAnalysisCache = (inputs: Inputs): BoundedCache<OpenFile> =>
  new BoundedCache<OpenFile>(
    inputs,
    ANALYSIS_CAPACITY,
    () => ANALYSIS_OVERHEAD,
    readHeapLimit() / HEAP_BYTES.perStep,
  );
