/** `eslint-plugin-lockproof/cli`: importing it runs the command line of this process. The program `lockproof` does that. */
import { enableCompileCache } from 'node:module';
import { run } from './run.ts';
import { runProcess } from './shared/process.ts';

// Node keeps the compiled analyser between runs, in its temporary folder.
enableCompileCache();
await runProcess(run);
