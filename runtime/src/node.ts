/** Node modules are looked up at run time, because a static import would fail at the edge. Locks work without them. */
interface Builtins {
  'node:async_hooks': typeof import('node:async_hooks');
  'node:buffer': typeof import('node:buffer');
  'node:crypto': typeof import('node:crypto');
  'node:diagnostics_channel': typeof import('node:diagnostics_channel');
  'node:os': typeof import('node:os');
  'node:perf_hooks': typeof import('node:perf_hooks');
  'node:process': typeof import('node:process');
  'node:timers': typeof import('node:timers');
}

interface Global {
  process?: { getBuiltinModule?<Id extends keyof Builtins>(id: Id): Builtins[Id] };
}

/** Returns undefined outside Node. In the edge runtime of Next.js, every function of `process` throws. */
export function builtin<Id extends keyof Builtins>(id: Id): Builtins[Id] | undefined {
  try {
    return (globalThis as Global).process?.getBuiltinModule?.(id);
  } catch {
    return undefined;
  }
}

/** Reads the global at each call, because fake timers replace it. */
export const monotonicMs = (): number => performance.now();

/** Returns a function that runs callbacks in the current async context. */
export const captureContext = (): ((fn: () => void) => void) =>
  builtin('node:async_hooks')?.AsyncLocalStorage.snapshot() ??
  ((fn) => {
    fn();
  });
