/**
 * A lease that an earlier test file left running is lost at some later time, and publishes that to its whole process. So only
 * a file with a process of its own may listen to the runtime's events or warnings.
 *
 * @throws in a file that shares its process
 */
export function requireOwnProcess(): void {
  if (process.env.SHARES_PROCESS)
    throw new Error('This file listens to process-wide events. Add it to ALONE in test/support/suites.ts.');
}
