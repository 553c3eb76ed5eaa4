/** Entry point of the language server. */
import { createConnection, ProposedFeatures } from 'vscode-languageserver/node';
import { findLanguage } from './cli.ts';
import { serve } from './serve.ts';
import { textsIn } from './texts.ts';
import { VERSION } from './version.ts';

const TRANSPORT = /^--(?:stdio$|node-ipc$|(?:socket|pipe)(?:=|$))/;

const args = process.argv.slice(2);
const hasTransport = args.some((arg) => TRANSPORT.test(arg));
const unknown = hasTransport ? undefined : args.find((arg) => !/^--clientProcessId|^\d+$/.test(arg));
const texts = textsIn(findLanguage(process.env));

if (args.includes('--help') || args.includes('-h')) process.stdout.write(`${texts.usage}\n`);
else if (args.includes('--version') || args.includes('-v')) process.stdout.write(`${VERSION}\n`);
else if (unknown === undefined) listen();
else {
  process.stderr.write(`${texts.unknownOption(unknown)}\n\n${texts.usage}\n`);
  process.exitCode = 2;
}

function listen(): void {
  if (!hasTransport) process.argv.push('--stdio');
  const connection = createConnection(ProposedFeatures.all);
  // An error in background work on one file must not end the diagnostics of all others.
  process.on('uncaughtException', (error) => {
    connection.console.error(error.stack ?? error.message);
  });
  serve(connection);
  connection.listen();
}
