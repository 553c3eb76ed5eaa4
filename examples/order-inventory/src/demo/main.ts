/**
 * `npm run demo`: exits with 0 if every claim was confirmed, 1 if not, and 2 for a wrong argument.
 * With `--json` it prints one object with the same facts, and nothing else.
 */
// Must precede the import, so that stack traces have TypeScript line numbers.
process.setSourceMapsEnabled(true);
const { demo } = await import('./demo.js');

// Exiting on a signal runs the exit hook that stops the temporary server.
for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)
  process.once(signal, () => process.exit(code));

const args = process.argv.slice(2);
const json = args.includes('--json');
const unknown = args.find((arg) => arg !== '--json');

if (unknown !== undefined) {
  console.error(`unknown argument ${unknown}; the only one is --json`);
  process.exitCode = 2;
} else {
  try {
    const result = await demo(process.env, json ? () => undefined : console.log);
    process.exitCode = result.ok ? 0 : 1;
    if (json) console.log(JSON.stringify(result, null, 2));
    else for (const line of result.lines) console.log(line);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}
