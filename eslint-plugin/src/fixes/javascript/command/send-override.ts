/**
 * Whether the project changes commands in the method through which a client sends each of them. It may then treat a script otherwise
 * than the command that the script replaces.
 *
 *     sendCommand(command) { log(command.name); return super.sendCommand(command); }            only looks
 *     sendCommand(command) { command.args[0] = p + key; return super.sendCommand(command); }    changes it
 */
import { propertyName } from 'lockproof-engine/syntax';
import { logCallAround } from '../../../semantic/flow/trace.ts';
import { recursive } from '../../../semantic/recursive.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { nodesByName, searchPrograms } from '../../../semantic/sources.ts';
import { calledOn, classOf, isWriteTarget, wrapped } from '../../../semantic/syntax/ast.ts';
import { asParameter, invocationOf, parametersOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';

const MAY_REPLACE_SENDING = matching(/\bsuper\.sendCommand\(|\.sendCommand =[^=]/);

/** The methods of ioredis' command, of its list of arguments and of its name that change nothing. */
const READING_METHOD =
  /^(?:getKeys|getSlot|then|catch|finally|at|join|map|slice|includes|startsWith|to(?:Upper|Lower)Case)$/;

export const replacesSending = (from: Node): boolean =>
  searchPrograms(from, 'sendCommand', MAY_REPLACE_SENDING)
    .flatMap((program) => nodesByName(program).get('sendCommand') ?? [])
    .some((node) =>
      node.type === 'MethodDefinition'
        ? !!classOf(node)?.superClass && !!node.value.body && !passesCommandOn(node.value)
        : isWriteTarget(node),
    );

function passesCommandOn(method: FunctionNode): boolean {
  const [command] = parametersOf(method);
  const results = resultsOf(method);
  return !!command && isOnlyRead(command) && results.length > 0 && results.every(sendsOwnCommand);
}

function sendsOwnCommand(result: Node): boolean {
  const call = resolve(result);
  if (call.type !== 'CallExpression' || calledOn(call)?.type !== 'Super' || !call.arguments[0]) return false;
  return asParameter(call.arguments[0])?.index === 0;
}

/** True if a parameter is only looked at, also by the project's functions that get it. */
const isOnlyRead: (parameter: Node) => boolean = recursive(
  (parameter: Node) => parameter.type === 'Identifier' && readsOfName(parameter).every(changesNothing),
  false,
);

function changesNothing(use: Node): boolean {
  const node = wrapped(use);
  const { parent } = node;
  if (parent?.type === 'MemberExpression' && parent.object === node) {
    if (isWriteTarget(parent)) return false;
    if (invocationOf(parent)) return READING_METHOD.test(propertyName(parent) ?? '');
    return /^(?:name|length)$/.test(propertyName(parent) ?? '') || changesNothing(parent);
  }
  if (logCallAround(node)) return true;
  if (parent?.type !== 'CallExpression') return false;
  if (calledOn(parent)?.type === 'Super') return true;
  const target = targetOf(parent.callee);
  const parameter = target && parametersOf(target)[parent.arguments.findIndex((each) => each === node)];
  return !!parameter && isOnlyRead(parameter);
}
