/** `lockproof init-test`: every race that `lockproof prove` knows, as a test of the project. */
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { ARG, readArgs } from '../args.ts';
import { defineCommand } from '../command.ts';
import { EXIT, findPackage, Problem, quote, writeFiles } from '../shared.ts';
import { INSTALL_GUIDE } from '../installation.ts';
import { resolveModule } from '../prove/load-module.ts';
import { planTest } from './plan.ts';
import { COMMANDS } from './template.ts';

export const command = defineCommand({ out: { type: 'string', value: 'FILE' }, arg: ARG }, async (call) => {
  const { texts, terminal, values, paths } = call;
  const [path] = paths;
  if (path === undefined || paths.length > 1) throw new Problem(texts.notOneFile('MODULE'));
  const file = resolveModule(path, texts);
  const {
    path: out,
    text,
    runner,
  } = planTest(file, texts, { args: readArgs(values.arg, texts), out: values.out });
  if (findPackage('lockproof/testing', file) === null) {
    throw new Problem(texts.missingPackage('lockproof', INSTALL_GUIDE));
  }
  const shown = relative(process.cwd(), out);
  if (existsSync(out)) throw new Problem(texts['init-test'].exists(shown));

  terminal.sayFirst([[texts.writes, shown]]);
  await writeFiles([{ path: out, before: null, after: Buffer.from(text) }], call);
  const run = `${COMMANDS[runner]} ${quote(shown)}`;
  if (terminal.json) terminal.result({ file: shown, runner, run });
  else terminal.say(texts['init-test'].written(run));
  return EXIT.fine;
});
