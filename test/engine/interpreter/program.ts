/**
 * Small programs that never fail to parse and always end. Each function has the same few variables, so that any statement fits
 * anywhere: numbers `a` and `b`, a text `s`, a list `l`, an object `o`, and a list of functions `fns`.
 */
import * as fc from 'fast-check';

/** Joins pieces of source text with what is generated: `` code`if (${condition}) ${block}` `` */
const code = (
  texts: TemplateStringsArray,
  ...parts: readonly fc.Arbitrary<unknown>[]
): fc.Arbitrary<string> => fc.tuple(...parts).map((made) => String.raw({ raw: texts }, ...made));

type Kinds = Record<'number' | 'text' | 'list' | 'object' | 'condition' | 'any', string>;

/** @param mayCall may they call the function `plain`? */
function expressions(mayCall: boolean): { [Kind in keyof Kinds]: fc.Arbitrary<string> } {
  const depth = { maxDepth: 3, depthIdentifier: fc.createDepthIdentifier() };
  const small = fc.integer({ min: -3, max: 9 }).map((n) => (n < 0 ? `(${n})` : String(n)));
  const word = fc.constantFrom("''", "'a'", "'lock:7'", "'7'", "'x,y'");
  const fn = fc.constantFrom(
    '(x) => x',
    '(x, i) => [i, x]',
    'function (x) { return [this === undefined, x]; }',
  );
  return fc.letrec<Kinds>((tie) => {
    const number = tie('number');
    const text = tie('text');
    const list = tie('list');
    const object = tie('object');
    const condition = tie('condition');
    const any = tie('any');
    return {
      number: fc.oneof(
        depth,
        fc.oneof(small, fc.constantFrom('a', 'b', 'o.n', 'l.length')),
        code`(${number} ${fc.constantFrom('+', '-', '*', '%', '&', '|')} ${number})`,
        code`(${condition} ? ${number} : ${number})`,
        code`${fc.constantFrom('a', 'b', 'o.n')}${fc.constantFrom('++', '--')}`,
        code`Math.${fc.constantFrom('max', 'min')}(${number}, ${number})`,
        code`${list}.indexOf(${any})`,
        code`${text}.length`,
      ),
      text: fc.oneof(
        depth,
        fc.oneof(word, fc.constantFrom('s', 'o.t')),
        code`\`<\${${any}}\${${number}}>\``,
        code`(${text} + ${any})`,
        code`${text}.${fc.constantFrom('trim()', 'toUpperCase()', 'slice(1)', "replace('a', 'b')", 'at(-1)', 'padStart(3)')}`,
        code`${list}.join('-')`,
        code`(typeof ${any})`,
        code`String(${any})`,
      ),
      list: fc.oneof(
        depth,
        fc.constantFrom('l', '[]', 'Object.keys(o)', 'Object.entries({ a, s })'),
        code`[${any}, ...${list}, ${any}]`,
        code`${list}.map(${fn})`,
        code`${list}.filter((x) => ${condition})`,
        code`${list}.slice(${small})`,
        code`${text}.split(',')`,
        code`[...new Set(${list})]`,
        code`${list}.toSorted()`,
        code`${list}.concat(${any})`,
      ),
      object: fc.oneof(
        depth,
        fc.constant('o'),
        code`{ ...o, n: ${number} }`,
        code`{ n: ${number}, t: ${text}, [${text}]: ${any} }`,
        code`{ n: 1, get t() { return ${word}; }, m() { return this.n; } }`,
        code`new Box(${any})`,
      ),
      condition: fc.oneof(
        depth,
        fc.constantFrom('a > b', 's', 'l.length', 'o.n', 'true', 'o.none'),
        code`${any} ${fc.constantFrom('===', '!==', '==', '!=')} ${any}`,
        code`${number} ${fc.constantFrom('<', '>=', '>', '<=')} ${number}`,
        code`(${condition} ${fc.constantFrom('&&', '||')} ${condition})`,
        code`!${any}`,
        code`${list}.includes(${any})`,
        code`(${any}) instanceof ${fc.constantFrom('Box', 'Base', 'Error', 'Array', 'Object')}`,
        code`'n' in (${object})`,
      ),
      any: fc.oneof(
        depth,
        fc.oneof(number, text, fc.constantFrom('null', 'undefined', 'o.none?.a.b', '(o.n ?? 1)', 'NaN')),
        list,
        code`(${object})`,
        code`(${condition})`,
        code`(${object}).${fc.constantFrom('n', 't', 'm?.()', 'none', 'hello?.(1)', 'held')}`,
        code`(${any} ${fc.constantFrom('??', '&&', '||')} (${any}))`.map((made) =>
          made.includes('??') ? made.replaceAll(/&&|\|\|/g, ',') : made,
        ),
        mayCall ? code`plain(${any})` : list,
      ),
    };
  });
}

interface Level {
  readonly mayCall: boolean;
  readonly mayWait: boolean;
  readonly inLoop: boolean;
  readonly depth: number;
}

function statements({ mayCall, mayWait, inLoop, depth }: Level): fc.Arbitrary<string> {
  const { number, text, list, object, condition, any } = expressions(mayCall);
  const block = (change: Partial<Level> = {}): fc.Arbitrary<string> =>
    statements({ mayCall, mayWait, inLoop, depth: depth - 1, ...change }).map((inside) => `{ ${inside} }`);
  const simple = [
    code`log(${any});`,
    code`log(${any}, ${any});`,
    code`${fc.constantFrom('a', 'b', 'o.n')} ${fc.constantFrom('=', '+=', '-=', '??=', '||=')} ${number};`,
    code`s = (${text}).slice(0, 9);`,
    code`l = ${list}.slice(0, 4);`,
    code`o = ${object};`,
    code`l.${fc.constantFrom('push', 'unshift')}(${number});`,
    code`l.${fc.constantFrom('pop()', 'shift()', 'reverse()', 'splice(1, 1)', 'sort()')};`,
    code`[a, b = ${number}] = [b, a];`,
    code`({ n: a = 1, none: b = ${number}, ...o } = { ...o });`,
    code`{ const [first, ...rest] = ${list}; log(first, rest); }`,
    code`fns.push(() => ${any});`,
    fc.constant('log(fns.splice(0).map((fn) => fn()));'),
    code`if (${condition}) return ${any};`,
    code`if (${condition}) throw new ${fc.constantFrom('Error', 'TypeError', 'Lost')}(${text});`,
    ...(inLoop ? [code`if (${condition}) ${fc.constantFrom('break', 'continue')};`] : []),
  ];
  if (mayWait)
    simple.push(
      code`await wait(${fc.constantFrom(1, 20, 300)});`,
      code`log(await later(${any}));`,
      code`later(${number}).then((x) => log('then', x), (e) => log('failed', e));`,
      code`log(await Promise.${fc.constantFrom('all', 'allSettled', 'race', 'any')}([later(${number}), wait(4), ${any}]).catch((e) => e));`,
      code`setTimeout(() => log('timer', ${any}), ${fc.constantFrom(2, 50, 700)});`,
      code`for await (const x of ticks(2)) log(x);`,
    );
  if (depth === 0)
    return fc.array(fc.oneof(...simple), { minLength: 1, maxLength: 3 }).map((all) => all.join('\n'));
  const loop = block({ inLoop: true });
  const nested = [
    code`if (${condition}) ${block()} else ${block()}`,
    code`for (let i = 0; i < 3; i++) ${loop.map((body) => `{ fns.push(() => i); ${body} }`)}`,
    code`for (const x of [...${list}]) ${loop.map((body) => `{ log(x); ${body} }`)}`,
    code`for (const x in ${object}) ${loop.map((body) => `{ log(x); ${body} }`)}`,
    code`{ let n = 3; while (n-- > 0) ${loop} }`,
    code`{ let n = 0; do ${loop} while (++n < 2); }`,
    code`around: for (const x of [1, 2]) { for (const y of [1, 2]) { log(x, y); if (${condition}) ${fc.constantFrom('break', 'continue')} around; } }`,
    code`switch (${any}) { case ${number}: log('one'); case ${text}: ${block({ inLoop: false })} break; default: log('other'); case 3: log('three'); }`,
    code`try ${block()} catch (error) { log(error); } finally ${block({ inLoop: false })}`,
    code`try ${block()} catch { ${fc.constantFrom('a++;', 'return s;', '')} }`,
    code`{ let a = 7, s = 'inner'; ${block()} }`,
  ];
  return fc
    .array(
      fc.oneof({ weight: 3, arbitrary: fc.oneof(...simple) }, { weight: 2, arbitrary: fc.oneof(...nested) }),
      {
        minLength: 1,
        maxLength: 4,
      },
    )
    .map((all) => all.join('\n'));
}

const VARIABLES = `let a = x, b = 2, s = 'text', l = [3, 1], o = { n: 1, t: 'o' }; const fns = [];`;

/** A program with a function `main` that logs what it does. */
export const program = code`
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms, ms));
async function* ticks(n) { try { while (n-- > 0) { await wait(3); yield n; } } finally { log('ticked'); } }
class Lost extends Error { name = 'Lost'; }
class Base {
  static made = 0;
  #secret = 1;
  constructor(held) { this.held = held; Base.made++; }
  hello(x) { return [this.#secret++, x]; }
  get n() { return this.#secret; }
}
class Box extends Base {
  t = 'box';
  hello(x) { return super.hello([x, this.t]); }
}
function plain(x) {
  ${fc.constant(VARIABLES)}
  ${statements({ mayCall: false, mayWait: false, inLoop: false, depth: 1 })}
  return [a, s];
}
async function later(x) {
  ${fc.constant(VARIABLES)}
  ${statements({ mayCall: true, mayWait: false, inLoop: false, depth: 1 })}
  await wait(${fc.constantFrom(1, 7, 90)});
  return [b, l];
}
async function main() {
  const x = 1;
  ${fc.constant(VARIABLES)}
  ${statements({ mayCall: true, mayWait: true, inLoop: false, depth: 2 })}
  return [a, b, s, l, o, Base.made];
}`;
