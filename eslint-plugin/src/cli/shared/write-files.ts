/** How a command writes: no signal and no failure leaves a file half written, and an error names the file. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { Problem, type Call } from './command.ts';
import { readOrNull, relativePath } from './paths.ts';
import { FileChangedError, replaceFiles, WriteError, type FileWrite } from './replace-files.ts';
import { pollEvents } from './signals.ts';

type Writer = Pick<Call, 'texts' | 'withSignalsDeferred'>;

/**
 * @param onStop is called if a signal that came during the write ends the process, after all files have been written
 * @throws Problem; no file has changed then
 */
export async function writeFiles(
  files: readonly FileWrite[],
  writer: Writer,
  onStop?: () => void,
): Promise<void> {
  if (files.length === 0) return;
  const { texts } = writer;
  try {
    await writer.withSignalsDeferred(async () => {
      replaceFiles(files);
      await pollEvents();
    }, onStop);
  } catch (error) {
    if (error instanceof FileChangedError)
      throw new Problem(texts.changedMeanwhile(relativePath(error.message)));
    if (!(error instanceof WriteError)) throw error;
    const describe = files.length > 1 ? texts.nothingWritten : texts.writeFailed;
    throw new Problem(describe(relativePath(error.path), error.reason));
  }
}

/** These name a stream of this process, even if that leads to a file. */
const OWN_STREAM = /^\/(?:dev\/(?:stdout$|stderr$|fd\/)|proc\/)/;

/** Writes to the path of a flag, which may also be a device or a pipe, such as `/dev/stdout`. */
export async function writeOutput(path: string, text: string, writer: Writer): Promise<void> {
  const isStream = OWN_STREAM.test(path) || (existsSync(path) && !statSync(path).isFile());
  if (!isStream) return writeFiles([{ path, before: readOrNull(path), after: Buffer.from(text) }], writer);
  try {
    writeFileSync(path, text);
  } catch (error) {
    throw new Problem(writer.texts.writeFailed(path, new WriteError(path, error).reason));
  }
}
