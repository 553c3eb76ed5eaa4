/**
 * A scan is an index of a whole file or class, such as its assignments by name. Code that walks a whole tree depends on every function
 * in it. Code that asks a scan depends only on the answer, or on the keys that it looks up if the answer is a Map or a Set: after an
 * edit, the host runs the scan on the old and the new tree and compares.
 */
import type { TSESTree } from '@typescript-eslint/utils';
import { recall, remember, type Remembered } from './reads.ts';

type Node = TSESTree.Node;

/** The `lockproof:` comment that applies to a call. It follows from the call's file. */
type AnnotationAt = (node: Node) => 'lock' | 'not-a-lock' | null;

/** It must follow from its arguments alone, and must not change its answer later. */
type Scan<Root, Answer> = (root: Root, argument: string, annotationAt?: AnnotationAt) => Answer;

/** What a host attaches to a program, and to its classes, to learn how they are read. */
export interface ScanObserver {
  /** Runs a scan, and returns a function that gives the answer and records its use. */
  readonly observe: <Answer>(id: string, argument: string, scan: () => Answer) => () => Answer;
}

const scans = new Map<string, Scan<never, unknown>>();

export const scanObservers = new WeakMap<Node, ScanObserver>();

export const findScan = (id: string): Scan<never, unknown> | undefined => scans.get(id);

/**
 * For a scan whose caller keeps the answer itself. Call it at the top level of a module, so that another process finds it by its id.
 * Each run returns a function that gives the answer and records its use.
 */
export function registerScan<Root extends Node, Answer>(
  id: string,
  scan: Scan<Root, Answer>,
): Scan<Root, () => Answer> {
  scans.set(id, scan);
  return (root, argument, annotationAt) => {
    const run = (): Answer => scan(root, argument, annotationAt);
    const observer = scanObservers.get(root);
    if (observer) return observer.observe(id, argument, run);
    const answer = run();
    return () => answer;
  };
}

/** Registers a scan, and caches it for each node and argument. On another node than a program or a class it is a plain cached function. */
export function defineScan<Root extends Node, Answer>(
  id: string,
  scan: Scan<Root, Answer>,
): (root: Root, argument?: string, annotationAt?: AnnotationAt) => Answer {
  const run = registerScan(id, scan);
  const cache = new Map<string, WeakMap<Root, Remembered<() => Answer>>>();
  return (root, argument = '', annotationAt) => {
    let byRoot = cache.get(argument);
    if (!byRoot) cache.set(argument, (byRoot = new WeakMap()));
    let known = byRoot.get(root);
    if (!known) byRoot.set(root, (known = remember(() => run(root, argument, annotationAt), undefined)));
    return recall(known)();
  };
}
