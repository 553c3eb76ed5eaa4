/**
 * Writes the call that compares the token and changes the key in one step.
 *
 *     redis.del(key)        releaseLease(redis, key, token)
 *                           redis.eval(RELEASE_LOCK_SCRIPT, 1, key, token)
 */
import { dialectOf } from 'lockproof-engine/clients';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { KEEP_SCRIPT } from '../../../../project/description/uses/keep-script.ts';
import { fileOf, isTypeScript, textOf } from '../../../../semantic/sources.ts';
import { membersOf } from '../../../../semantic/syntax/ast.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { Node } from '../../../../support/types.ts';
import { hasRuntime } from '../../../manifest.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import {
  append,
  editRange,
  insertAfter,
  operandText,
  replace,
  stringLiteral,
  writeCall,
} from '../../text/edits.ts';
import type { Declaration, Names } from '../../text/names.ts';
import { EVAL_SIGNATURES, listEvalArguments, type ArgumentForm } from '../channel.ts';
import type { DirectSender, Script } from '../match/sender.ts';
import type { TokenRef } from '../token-ref.ts';
import type { Shape } from '../../../../project/description/shapes.ts';

/** The command to rewrite, and how generated code names its operands there. */
export interface Target {
  readonly names: Names;
  readonly use: JavaScriptUse;
  readonly token: TokenRef;
  /** The name for one key, if the command acts on a list of them. */
  readonly element?: string | undefined;
  /** The statements that the same fix removes. */
  readonly removed?: readonly Node[];
}

export interface AtomicCall {
  readonly code: string;
  /** The property of the result that says whether it succeeded, unless the result itself does. */
  readonly outcome?: '.released';
  /** The runtime records a lost lease by itself. */
  readonly recordsLoss: boolean;
  /** Without it, the outcome is only truthy or falsy. */
  readonly isBoolean?: true;
  /** The command's `.catch(() => {})`, if the call replaces that too. */
  readonly emptyCatch?: Node | null;
  /** The declarations that the call needs. */
  readonly edits: readonly DraftEdit[];
}

export function callRuntime(sender: DirectSender & { kind: 'runtime' }, target: Target): AtomicCall {
  const { client, ttl, option, convertsToken, emptyCatch } = sender;
  const { names, use, token, element } = target;
  const { receiver } = use.command;
  const bare = receiver && client === operandText(receiver) ? textOf(receiver) : client;
  const code = writeCall(names.import(use.call, ttl ? 'renewLease' : 'releaseLease'), [
    ...(token.isLease ? [] : [bare, element ?? textOf(use.key)]),
    convertsToken ? `String(${token.text})` : token.text,
    ...(ttl ? [ttl.text] : []),
    ...(option ? [`{ ${option}: true }`] : []),
  ]);
  const call = { code, recordsLoss: true, isBoolean: true, edits: [] } as const;
  return ttl ? call : { ...call, outcome: '.released', emptyCatch };
}

export function callScript(
  { client, script }: { client: string; script: Script },
  target: Target,
): AtomicCall {
  const args = listScriptArguments(script, target);
  const { name, edits } = declareCallee(script, client, target);
  const conversion = script.channel.reply === 'text' ? '.then(Number)' : '';
  return { code: writeCall(name, args) + conversion, recordsLoss: false, edits };
}

/** What sends the script, with the declaration that it needs. */
function declareCallee(
  { channel: { callee }, form }: Script,
  client: string,
  { names }: Target,
): Declaration {
  if (callee.kind === 'function') return { name: callee.text, edits: [] };
  if (callee.kind === 'method') {
    const { lacking } = callee;
    const shared =
      lacking && names.share(lacking, () => ({ name: 'eval', edits: declareEval(lacking, form) }));
    return { name: `${client}.${callee.name}`, edits: shared?.edits ?? [] };
  }
  const { id, range, parent: statement } = callee.declarator;
  const write = (name: string): string =>
    editRange(statement, range, [replace(id, name), replace(callee.method, 'eval')]);
  const known = statementsIn(statement.parent)
    ?.flatMap((one) => (one.type === 'VariableDeclaration' ? one.declarations : []))
    .find((one) => textOf(one) === write(textOf(one.id)));
  if (known) return { name: textOf(known.id), edits: [] };
  const declare = (): Declaration => {
    const name = names.declare(statement.parent, 'evalAsync');
    return { name, edits: [insertAfter(statement, `${statement.kind} ${write(name)};`)] };
  };
  return names.share(statement.parent, declare, write(''));
}

function declareEval(shape: Shape, form: ArgumentForm): DraftEdit[] {
  const signature = `eval(script: string, ${EVAL_SIGNATURES[form] ?? ''}): Promise<unknown>`;
  return membersOf(shape)
    .slice(-1)
    .map((last) =>
      last.loc.end.line === shape.loc.end.line
        ? append(last, `${/[,;]$/.test(textOf(last)) ? '' : ';'} ${signature}`)
        : insertAfter(last, `${signature};`),
    );
}

/** The arguments with which a client runs the script itself. */
export function listScriptArguments(script: Script, target: Target): (string | string[])[] {
  const { use, element: key = textOf(use.key) } = target;
  if (hasRuntime(fileOf(use.call))) target.names.note(script.note);
  const [name, values] = [declareScript(script, target), writeArgv(script, target)];
  return listEvalArguments(script.form, use.call, name, key, values);
}

function declareScript(
  { ttl, newValue, takesFreeKey }: Script,
  { names, use: { call, command }, token }: Target,
): string {
  if (takesFreeKey) return names.script(call, 'KEEP_LOCK_SCRIPT', KEEP_SCRIPT);
  // With XX, a missing key stays missing.
  const mayBeMissing = token.isNullable && !command.options.xx;
  const update = ifOwner("'set', KEYS[1], ARGV[3], 'PX', ARGV[2]", mayBeMissing);
  if (newValue) return names.script(call, 'UPDATE_LOCK_SCRIPT', update);
  return ttl
    ? names.script(call, 'RENEW_LOCK_SCRIPT', ifOwner("'pexpire', KEYS[1], ARGV[2]"))
    : names.script(call, 'RELEASE_LOCK_SCRIPT', ifOwner("'del', KEYS[1]"));
}

/** @param mayBeMissing lets an empty string stand for a missing key */
const ifOwner = (command: string, mayBeMissing = false): string[] => [
  `\tif ${mayBeMissing ? "(redis.call('get', KEYS[1]) or '')" : "redis.call('get', KEYS[1])"} == ARGV[1] then`,
  `\t\treturn redis.call(${command})`,
  '\tend',
  '\treturn 0',
];

/** The token as the client accepts it, then the TTL and the new value. */
export function writeArgv(
  { channel: { library }, form, ttl, newValue }: Script,
  { use: { call }, token }: Target,
): string[] {
  // node-redis 3 has the form of ioredis, and converts arguments as that does.
  const { converts } = dialectOf(form === 'count' ? 'ioredis' : library);
  const isAccepted = token.isString || converts === 'json' || (converts && !isTypeScript(call));
  const fallback = newValue && token.isNullable ? ` ?? ${stringLiteral(call, '')}` : '';
  const asText = (ms: string): string =>
    Number.isInteger(Number(ms)) ? stringLiteral(call, ms) : `String(${ms})`;
  return [
    isAccepted ? token.text + fallback : `String(${token.text})`,
    ...(ttl ? [converts ? ttl.text : asText(ttl.text)] : []),
    ...(newValue ? [textOf(newValue)] : []),
  ];
}
