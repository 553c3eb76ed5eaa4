/**
 * Edits the fixtures of all other tests in a project that has analysed them. This notices code that reads a tree in a way which
 * records no input, and a result with a position that is not shifted.
 */
import { createProject, parse, type Project } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { listParts, membersIn } from '../../../eslint-plugin/src/frontends/parse/parts.ts';
import { loadVisitorKeys } from '../../../eslint-plugin/src/frontends/parse/source-code.ts';
import { draw } from '../../../scripts/quality/draw.ts';
import { isInShare } from '../../support/share.ts';
import { listPrograms } from './metamorphic/programs.ts';
import { setUp } from '../../support/hosts/api.ts';

const isScript = (name: string): boolean => /\.[cm]?[jt]sx?$/.test(name);

/** The text without the statements of one body, or without one declaration. */
function listReductions(name: string, text: string): string[] {
  const { bodies, containers } = listParts({
    ast: parse(`/${name}`, text),
    visitorKeys: loadVisitorKeys(),
  } as never);
  const ranges = [
    ...[...bodies.keys()].map(({ range: [start, end] }) => [start + 1, end - 1]),
    ...[...containers.keys()].flatMap(membersIn).map(({ range }) => range),
  ];
  return ranges.map(([start, end]) => text.slice(0, start) + text.slice(end).replace(/^,/, ''));
}

async function describe(project: Project, paths: readonly string[]) {
  const summaries = [];
  for (const path of paths) summaries.push({ ...(await project.summarize(path)), dependencies: [] });
  return { summaries, locks: await project.locks(summaries) };
}

/** The message of its helper depends on the stored runs of the callers. */
const ALWAYS = 'half-moved-lock-is-finished';

const programs = listPrograms().filter(
  ({ name, files }) =>
    Object.keys(files).some(isScript) && (name.includes(ALWAYS) || isInShare(0.05, 'edited', name)),
);

test.each(programs)('$name', async ({ name: title, files }) => {
  const { root, at, project } = setUp({ 'package.json': '{}', ...files });
  const scripts = Object.entries(files).filter(([name]) => isScript(name));
  const paths = scripts.map(([name]) => at(name));
  const cold = await describe(createProject({ root }), paths);
  const reductions = scripts.flatMap(([name, text], index) =>
    cold.summaries[index]?.outcome.status === 'analysed'
      ? listReductions(name, text).map((reduced) => ({ name, reduced }))
      : [],
  );
  const { name, reduced } = reductions[Math.floor(draw('reduction', title) * reductions.length)] ?? {};
  if (name && reduced !== undefined) project.setText(at(name), reduced);
  await describe(project, paths);
  if (name) project.setText(at(name), null);
  expect(await describe(project, paths), `after ${name ?? ''} was:\n${reduced ?? ''}`).toEqual(cold);

  const shifted = createProject({ root });
  for (const [each, text] of scripts)
    for (const host of [project, shifted])
      host.setText(at(each), text.replace(/^(#!.*\n)?/, '$1/* A\n * remark. */\n'));
  expect(await describe(project, paths)).toEqual(await describe(shifted, paths));
});
