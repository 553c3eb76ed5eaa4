/** A package that lacks the runtime gets Lua, and under ESLint also a suggestion, which is planned as if the package had the runtime. */
let isOffering = false;

export function withRuntimeOffered<T>(plan: () => T): T {
  isOffering = true;
  try {
    return plan();
  } finally {
    isOffering = false;
  }
}

export const isRuntimeOffered = (): boolean => isOffering;
