/** Reply types of redis-py, which lowering erases. They are known only if the file creates the client. */
import type { Finding } from 'lockproof-engine';
import {
  argumentsOf,
  callAt,
  closest,
  field,
  contains,
  childrenOf,
  fieldText,
  type Syntax,
} from '../syntax.ts';
import { CLIENT_CONSTRUCTOR } from './clients.ts';

const FUNCTION = ['function_definition'];
const WRAPS = /^(?:await|parenthesized_expression)$/;
const MAKES_STR = /^(?:str|(?:secrets\.)?token_(?:hex|urlsafe))$/;

function unwrap(node: Syntax): Syntax {
  const [inner] = WRAPS.test(node.type) ? childrenOf(node) : [];
  return inner ? unwrap(inner) : node;
}

/** Every value assigned to a name, except `None`. A parameter stands for itself. */
export function valuesOf(given: Syntax): Syntax[] {
  const node = unwrap(given);
  if (!/^(?:self\.)?\w+$/.test(node.text)) return [node];
  const scope = closest(node, node.type === 'identifier' ? FUNCTION : ['class_definition']);
  const assigned = (within: Syntax | null): Syntax[] =>
    (within?.descendantsOfType('assignment') ?? [])
      .filter((each) => field(each, 'left')?.text === node.text)
      .map((each) => unwrap(field(each, 'right') ?? each));
  const params = childrenOf(scope && field(scope, 'parameters')).filter(
    ({ text }) => text.split(/\W/)[0] === node.text,
  );
  const own = [...params, ...assigned(scope)];
  const all = own.length > 0 || node.type !== 'identifier' ? own : assigned(node.tree.rootNode);
  return all.filter(({ type }) => type !== 'none');
}

function isAlways(node: Syntax | null | undefined, fits: (value: Syntax) => boolean): boolean {
  const values = node ? valuesOf(node) : [];
  return values.length > 0 && values.every(fits);
}

const calledIn = (call: Syntax): string => fieldText(call, 'function');
const clientOf = (call: Syntax): Syntax | null => field(field(call, 'function') ?? call, 'object');

function makesClient(made: Syntax): boolean {
  const called = calledIn(made);
  const imports = /^from (?:redis|aioredis|valkey)(?:\.asyncio)? import .*\b(?:Strict)?(?:Redis|Valkey)\b/m;
  return CLIENT_CONSTRUCTOR.test(called) && (/^[a-z]/.test(called) || imports.test(made.tree.rootNode.text));
}

/** True for a SET reply, which is `None` and never `False` when the key is held. */
export const isSetReply = (reply: Syntax): boolean =>
  isAlways(reply, (call) => calledIn(call).endsWith('.set') && isAlways(clientOf(call), makesClient));

/** A pool, an options dictionary or an unknown URL may all enable `decode_responses`. */
function returnsBytes(made: Syntax): boolean {
  const hidesUrl =
    calledIn(made).endsWith('from_url') && !/^["'][^"']*["']$/.test(argumentsOf(made)[0]?.text ?? '');
  return (
    makesClient(made) && !hidesUrl && !/decode_responses(?! *= *False)|connection_pool|\*/.test(made.text)
  );
}

const isStr = (value: Syntax): boolean =>
  (value.type === 'string' && !/^r?b/i.test(value.text)) ||
  MAKES_STR.test(calledIn(value)) ||
  /^(?:uuid\.)?uuid\d\(\)\.hex$/.test(value.text) ||
  field(value, 'type')?.text === 'str';

/** True if the finding's DEL is guarded by a comparison of `bytes` with `str`, which always fails. */
export function comparesBytes(root: Syntax, { site, related }: Finding): boolean {
  const [get, del] = [related && callAt(root, related.site), callAt(root, site)];
  if (!get || !del || !calledIn(get).endsWith('.get') || !isAlways(clientOf(get), returnsBytes)) return false;
  const isReply = (side: Syntax | undefined): boolean => isAlways(side, ({ id }) => id === get.id);
  return (closest(get, FUNCTION) ?? root).descendantsOfType('comparison_operator').some((test) => {
    const [left, right] = childrenOf(test);
    const token = isReply(left) ? right : isReply(right) ? left : null;
    return isAlways(token, isStr) && guards(test, del);
  });
}

/** `if owner == token: delete`, `if owner != token: return` */
function guards(test: Syntax, del: Syntax): boolean {
  const sign = field(test, 'operators')?.text;
  let whole = test.parent;
  while (whole && field(whole, 'operator')?.text === (sign === '==' ? 'and' : 'or')) whole = whole.parent;
  const then = whole?.type === 'if_statement' ? field(whole, 'consequence') : null;
  if (!then) return false;
  if (sign === '==') return contains(then, del);
  return (
    sign === '!=' &&
    then.endIndex < del.startIndex &&
    /^(?:return|raise)_/.test(childrenOf(then).at(-1)?.type ?? '')
  );
}
