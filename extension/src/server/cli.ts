/** What the server shares with the command line. */
export * from '../../../runtime/dist/esm/cli/internal.js';
