/** The Vitest project says how thorough a run is. */
import { inject } from 'vitest';

declare module 'vitest' {
  export interface ProvidedContext {
    isDeep?: boolean;
  }
}

/** True in the projects before a release, where sampled tests take all their cases, and random ones many more. */
export const IS_DEEP = inject('isDeep') === true;
