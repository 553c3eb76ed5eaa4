/** Queries on the Lua scripts that a file spells out or sends. */
import type { Trace } from '../../explore/trace.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { Branch, Run } from '../../interpreter/run.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { analyzeScript, type ScriptEffect } from '../../lua/standalone/analyze.ts';
import type { Command } from '../../models/redis/server.ts';
import { childrenOf, contains, isFunction, lastName, type Node, type Program } from '../../syntax.ts';

export const isDelete = ({ command }: ScriptEffect): boolean =>
  commandSpec(command.toLowerCase())?.kind === 'delete';

export const mayDelete = (script: string): boolean => analyzeScript(script).effects.some(isDelete);

function textOf(node: Node): string {
  if (node.type === 'TemplateLiteral' && node.expressions.length === 0)
    return node.quasis[0]?.value.cooked ?? '';
  return node.type === 'Literal' ? String(node.value) : '';
}

/** The scripts outside of functions that delete a key. */
export function listReleaseScripts(node: Node): Node[] {
  if (textOf(node).includes('redis.')) return mayDelete(textOf(node)) ? [node] : [];
  return isFunction(node) ? [] : childrenOf(node).flatMap(listReleaseScripts);
}

export const findUnsentRelease = (program: Program, traces: readonly Trace[]): Node | undefined =>
  listReleaseScripts(program).find((node) =>
    traces.every(({ commands }) => commands.every(({ script }) => script !== textOf(node))),
  );

/** True for the script of a constant that is neither exported nor mentioned again. No path can send it. */
export function isNeverMentioned({ parent }: Node, program: Program): boolean {
  if (parent?.type !== 'VariableDeclarator' || parent.parent.parent !== program) return false;
  const others = [...program.body, ...parent.parent.declarations].filter((other) => !contains(other, parent));
  return others.every((other) => !identifiersIn(other).has(lastName(parent.id)));
}

/** The unknown conditions that a script has met. */
export const listScriptBranches = (command: Command, { branches }: Run): Branch[] =>
  branches.filter(({ site, eventIndex }) => !site && eventIndex === command.eventIndex + 1);

export const isUnreadScript = ({ name, library, script }: Command): boolean =>
  name === 'eval' && library === null && script === undefined;
