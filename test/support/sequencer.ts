/** Orders the test files so that no core is idle. Isolated files come first, and slow ones before quick ones. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const isSlow = ({ moduleId }: TestSpecification): boolean =>
  /(?:\.long|\/golden\/part-\d)\.test\.ts$/.test(moduleId);

/** The tests of the runtime's library mostly wait for leases and servers. */
const mostlyWaits = ({ moduleId }: TestSpecification): boolean => /\/test\/runtime\/(?!cli\/)/.test(moduleId);

/** Spreads the files that wait evenly among those that compute. */
const interleave = (files: readonly TestSpecification[]): TestSpecification[] =>
  [files.filter((file) => !mostlyWaits(file)), files.filter(mostlyWaits)]
    .flatMap((kind) => kind.map((file, index) => ({ file, place: index / kind.length })))
    .sort((a, b) => a.place - b.place)
    .map(({ file }) => file);

export class Sequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    // The projects stay apart, because Vitest keeps a worker only if the next file can share it.
    const projects = this.ctx.projects.toSorted(
      (a, b) => Number(b.config.isolate) - Number(a.config.isolate),
    );
    // Without the times of an earlier run, Vitest starts the shortest texts last, and many of those are slow.
    sorted.sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
    return projects.flatMap((project) => interleave(sorted.filter((file) => file.project === project)));
  }
}
