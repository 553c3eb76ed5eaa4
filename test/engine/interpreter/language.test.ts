/** The interpreter runs the language as Node does: each program must log the same in both, with nothing left unknown. */
import { parse } from '@typescript-eslint/parser';
import ts from 'typescript';
import { afterAll, expect, test } from 'vitest';
import { interpret, startReality, UNKNOWN } from './run-both.ts';

const reality = startReality();
afterAll(reality.stop);

const PROGRAMS: Readonly<Record<string, string>> = {
  'each call of a chain creates its own value': `
    function main() {
      const pairs = Object.entries({ a: 1, b: 2 }).toSorted().toSorted().slice(0);
      log(pairs.indexOf(pairs));
      const link = (before) => ({ before, next() { return link(this); } });
      const last = link(null).next().next();
      log(last === last.before);
    }`,
  'closures keep their own count': `
    function counter() { let n = 0; return { up: () => ++n, get now() { return n; } }; }
    function main() { const a = counter(), b = counter(); a.up(); a.up(); b.up(); log(a.now, b.now, a.up === b.up); }`,
  'each round of a loop has its own names': `
    function main() {
      const made = [];
      for (let i = 0; i < 3; i++) made.push(() => i);
      var late = [];
      for (var j = 0; j < 3; j++) late.push(() => j);
      for (const k of ['a', 'b']) made.push(() => k);
      return [made.map((f) => f()), late.map((f) => f())];
    }`,
  'classes: fields, getters, setters, statics, private names, inheritance': `
    class Base {
      static made = 0;
      #secret = 7;
      size = 1;
      constructor(name) { this.name = name; Base.made++; }
      get secret() { return this.#secret; }
      set secret(value) { log('set', value); this.#secret = value; }
      #double() { return this.#secret * 2; }
      hello() { return 'base ' + this.name + this.#double(); }
      static of(name) { return new this(name); }
      has(other) { return #secret in other; }
    }
    class Child extends Base {
      size = 2;
      constructor(name) { super(name + '!'); this.late = this.size; }
      hello() { return 'child ' + super.hello(); }
      get secret() { return super.secret + 1; }
      static { this.ready = true; }
    }
    class Plain extends Base { extra = this.name; }
    function main() {
      const child = new Child('x');
      const base = Base.of('y');
      base.secret = 9;
      const plain = new Plain('p');
      log(child.hello(), child.size, child.late, child.secret, base.secret, Base.made, Child.made, Child.ready, Base.ready);
      log(child instanceof Base, base instanceof Child, child.constructor === Child, child.constructor.name, plain.extra);
      log(base.has(child), base.has({}), child.missing, typeof child.hello, 'hello' in child, Object.keys(child));
    }`,
  'static fields and blocks can call what stands below them': `
    class Settings {
      static loaded = Settings.load();
      static { this.port = Settings.loaded.port + 1; }
      static get host() { return this.loaded.host; }
      static load() { return { host: 'here', port: 1 }; }
    }
    function main() { log(Settings.host, Settings.port); }`,
  'errors: classes, messages, causes': `
    class LockError extends Error { constructor(key, options) { super('no lock ' + key, options); this.name = 'LockError'; this.key = key; } }
    function main() {
      try { throw new LockError('a', { cause: new TypeError('deep') }); }
      catch (error) {
        log(error instanceof LockError, error instanceof Error, error instanceof TypeError, error.message, error.name, error.key);
        log(error.cause instanceof TypeError, error.cause.message, String(error), \`\${error.cause}\`);
      }
      for (const value of [true, 1, 1n, [1]]) try { log(value.toString()); log(value.trim()); } catch (error) { log(error instanceof TypeError); }
      try { null.x; } catch (error) { log(error instanceof TypeError, error.message); }
      try { undefined.x = 1; } catch (error) { log(error.message); }
      try { ({}).x(); } catch (error) { log(error.name); }
      try { 1n + 1; } catch (error) { log(error); }
      try { JSON.parse('{'); } catch (error) { log(error.name); }
      log(new Error().message === '', new Error('x'));
      throw new RangeError('end');
    }`,
  'destructuring with defaults, rest and nesting': `
    function main() {
      const { a, b: { c = 5, ...others } = {}, ['d' + 1]: d = 'none', ...rest } = { a: 1, b: { x: 1, y: 2 }, e: 3, f: 4 };
      const [first, , third = 3, ...tail] = [1, 2, undefined, 4, 5];
      let x = 1, y = 2;
      [x, y] = [y, x];
      const o = {};
      ({ p: o.q, r: o['s'] = 9 } = { p: 1 });
      const [l1, l2] = 'hi';
      const [[k, v]] = new Map([['key', 'value']]);
      return [a, c, others, d, rest, first, third, tail, x, y, o, l1, l2, k, v];
    }`,
  'spread into lists, objects and calls': `
    function sum(...all) { return all.reduce((a, b) => a + b, 0); }
    function main() {
      const list = [1, 2];
      const o = { a: 1, b: 2 };
      log([0, ...list, ...'ab', ...new Set([1, 1, 2])], { ...o, b: 3, ...null, ...{ c: 4 } }, sum(...list, 10), Math.max(...list));
    }`,
  'optional chains pass over the rest': `
    function main() {
      const none = null, some = { a: { f() { return this.n; }, n: 4 } };
      let calls = 0;
      const count = () => ++calls;
      log(none?.a.b.c, none?.[count()].x(), some?.a?.f(), some.b?.f(), some.a.g?.(count()), calls, some.a?.['n']);
      log(none ?? 'd', 0 ?? 'd', 0 || 'd', '' && 'd');
    }`,
  'loops with break, continue and labels': `
    function main() {
      const seen = [];
      outer: for (let i = 0; i < 4; i++) {
        for (let j = 0; j < 4; j++) {
          if (j === 1) continue;
          if (j === 3) continue outer;
          if (i === 2) break outer;
          seen.push(i * 10 + j);
        }
      }
      let n = 5;
      while (n-- > 0) { if (n === 3) continue; seen.push(n); }
      do { n++; } while (n < 3);
      block: { if (n) break block; seen.push('never'); }
      for (const key in { b: 1, a: 2, 1: 3 }) seen.push(key);
      for (;;) { if (++n > 6) break; }
      return [seen, n];
    }`,
  'switch: fall through, default in the middle': `
    function pick(x) { const out = []; switch (x) { case 1: out.push('one'); case 2: out.push('two'); break; default: out.push('other'); case 3: out.push('three'); } return out; }
    function main() { return [1, 2, 3, 4].map(pick); }`,
  'try, catch and finally in order': `
    function f(how) {
      try { log('try'); if (how === 1) throw 'e'; if (how === 2) return 'tried'; }
      catch (e) { log('catch', e); return 'caught'; }
      finally { log('finally'); if (how === 3) return 'last'; }
      return 'end';
    }
    function g() { for (const x of [1, 2]) { try { continue; } finally { log('round', x); } } }
    function main() { g(); try { try { throw 1; } finally { log('inner'); } } catch (e) { log(e); } return [0, 1, 2, 3].map(f); }`,
  'async functions take their turns': `
    async function step(name, n) { for (let i = 0; i < n; i++) { log(name, i); await null; } return name; }
    async function same() { return Promise.resolve('followed'); }
    async function main() {
      const a = step('a', 3), b = step('b', 2);
      same().then((v) => log(v));
      Promise.resolve().then(() => log('t1')).then(() => log('t2')).then(() => log('t3')).then(() => log('t4'));
      log('sync');
      log(await a, await b);
      try { await Promise.reject(new Error('no')); } catch (e) { log(e.message); }
      return await step('c', 1);
    }`,
  'promise chains': `
    function main() {
      return Promise.resolve(1)
        .then((x) => x + 1)
        .then((x) => { throw new Error('at ' + x); })
        .then(() => log('never'))
        .catch((e) => { log(e.message); return 'ok'; })
        .finally(() => { log('finally'); return 'ignored'; })
        .then((x) => new Promise((resolve, reject) => { setTimeout(resolve, 10, 1); setTimeout(() => resolve(x + '!'), 5); reject; }));
    }`,
  'several promises at once': `
    const after = (ms, value, fails) => new Promise((resolve, reject) => setTimeout(() => (fails ? reject : resolve)(value), ms));
    async function main() {
      log(await Promise.all([after(20, 'a'), after(10, 'b'), 'c']));
      log(await Promise.race([after(20, 'a'), after(10, 'b')]));
      log(await Promise.any([after(5, 'x', true), after(10, 'b')]));
      log(await Promise.allSettled([after(5, 'x', true), after(10, 'b')]));
      log(await Promise.all([]));
      await Promise.any([after(1, 'x', true)]).catch((e) => log(e.name, e.errors));
      return Promise.all([after(5, 'late'), after(1, 'first', true)]);
    }`,
  'timers in order, intervals stopped': `
    async function main() {
      setTimeout(() => log('30'), 30);
      setTimeout(() => log('10'), 10);
      const dropped = setTimeout(() => log('dropped'), 20);
      clearTimeout(dropped);
      let n = 0;
      const beat = setInterval(() => { log('beat', ++n); if (n === 2) clearInterval(beat); }, 7);
      await new Promise((resolve) => setTimeout(resolve, 15));
      log('15');
    }`,
  'Map and Set': `
    function main() {
      const map = new Map([['a', 1]]).set('b', 2).set('a', 3);
      const key = {};
      map.set(key, 'o').delete('b');
      const set = new Set([3, 1, 3]);
      set.add('x');
      log(map.size, map.get('a'), map.get(key), map.get({}), map.has('b'), [...map.keys()].length, set.has(1), [...set]);
      for (const [k, v] of map) log(typeof k, v);
      map.forEach((v, k) => log(v, typeof k));
      log([...new Map([[1, 2]]).entries()], new Map([['z', 1]]), Object.fromEntries(new Map([['k', 'v']])));
    }`,
  lists: `
    function main() {
      const l = [3, 1, 2, 10];
      log(l.slice().sort(), [...l].sort((a, b) => b - a), l.indexOf(2), l.includes(4), l.join('-'), l.at(-1), l.length);
      log(l.map((x, i) => x * i), l.filter((x) => x > 2), l.find((x) => x > 5), l.findIndex((x) => x > 50), l.some((x) => x > 9), l.every((x) => x > 1));
      log(l.splice(1, 2, 'new', 'er'), l, l.push(5, 6), l.pop(), l.shift(), l.unshift(0), l.reverse(), l.concat([1], 2, [[3]]));
      log([[1, [2]], 3].flat(), [[1, [2]], 3].flat(Infinity), [1, 2].flatMap((x) => [x, x]), [1, 2, 3].reduceRight((a, b) => a + '-' + b), [1, 2, 1].lastIndexOf(1));
      log(Array.from({ length: 3 }, (_, i) => i * 2), Array(2).fill('x'), Array.isArray(l), [1, 2, 3].findLast((x) => x < 3), [, 1].length, [NaN].includes(NaN), [NaN].indexOf(NaN));
      const m = []; m[2] = 'c'; m.length = 1; log(m.length, l.toSorted().length, l.with(0, 'w')[0], ['1', '2', 'x'].map(Number), [0, 1, '', 'a'].filter(Boolean), [...l.entries()][0], ['1','2','3'].map(parseInt));
    }`,
  texts: `
    function main() {
      const s = 'lock:Order-7';
      log(s.split(':'), s.toUpperCase(), s.slice(-1), s.replace('Order', 'x'), s.replace(/[a-z]/g, '*'), s.match(/(\\w+):(\\w+)/).slice(1), s.match(/nothing/), s[0], s.length, s.at(-1));
      log(s.startsWith('lock'), s.includes('?'), s.indexOf('o'), ' a '.trim(), 'a'.repeat(3), '7'.padStart(3, '0'), s.charCodeAt(0), 'a-b-c'.split('-', 2), /^lock/.test(s), 'b' > 'a', 'a' + 1 + 2, 1 + 2 + 'a');
      log(\`\${[1, 2]} \${{}} \${null}\`, '5' * '2', +'3', -'4', +[], [] + {}, [1] + [2], (255).toString(16), (1.005).toFixed(1), 'x'.concat(1, null));
      const named = '2024-05'.match(/(?<y>\\d+)-(?<m>\\d+)/); log(named.groups.y, named.index, named[2], 'aXbX'.replaceAll('X', (x) => x.toLowerCase()));
      const g = /o/g; log(g.test('foo'), g.lastIndex, g.test('foo'), g.test('foo'));
    }`,
  'numbers, comparisons and types': `
    function main() {
      log(7 % 3, -7 % 3, 2 ** 10, 5 / 2, 1 / 0, 0 / 0, 7 >> 1, -1 >>> 28, ~5, 5 & 3, 5 | 3, 5 ^ 3, 0.1 + 0.2);
      log(1 === 1, '1' == 1, null == undefined, null === undefined, NaN === NaN, {} === {}, [] == '', 1 < 2, '10' < '9', 10 < '9', undefined >= 3, null >= 0);
      log(typeof 1, typeof 'a', typeof undefined, typeof null, typeof {}, typeof [], typeof main, typeof 1n, typeof true, void 0);
      log(parseInt('12px'), parseFloat('1.5x'), Number('x'), Number(''), Number(null), Number(undefined), Number(true), isNaN('x'), Number.isInteger(5.0), Math.max(), Math.round(2.5), Math.PI, Number.MAX_SAFE_INTEGER);
      let n = 5; log(n++ + ++n, n--, n); n += 2; n **= 2; n ||= 1; n &&= 3; let u; u ??= 'set'; log(n, u);
      log(2n ** 64n, 5n > 3, Boolean(''), !!'a', String(null), String([1, [2, 3]]), JSON.stringify({ a: [1, 'x', null], b: undefined }), JSON.parse('{"a":[1,2]}').a[1]);
    }`,
  'objects: keys in order, getters, computed names, delete, in': `
    function main() {
      const k = 'dyn';
      const o = { b: 1, 2: 'two', a: 2, 1: 'one', [k + '1']: 3, get g() { return this.a * 2; }, set g(v) { this.a = v; }, m() { return this; } };
      o.g = 10;
      log(Object.keys(o).length, Object.keys({ b: 1, 2: 1, a: 1, 1: 1 }), Object.values({ x: 1 }), Object.entries({ x: 1 }), o.g, o.m() === o, o.dyn1);
      delete o.b; log('b' in o, 'a' in o, o.hasOwnProperty('a'), Object.hasOwn(o, 'zz'), o.b);
      const copy = Object.assign({}, { z: 1 }, null, { y: 2 }); log(copy, Object.freeze(copy) === copy, structuredClone(copy));
      const counts = {}; for (const w of ['a', 'b', 'a']) counts[w] = (counts[w] ?? 0) + 1; log(counts);
      const own = { toString() { return 'own'; } }; log(\`\${own}\`, own + '!', { valueOf() { return 2; } } * 3);
    }`,
  'functions: defaults, arguments, this, call, apply, bind, recursion': `
    function d(a, b = a + 1, { c = 3 } = {}) { return [a, b, c, arguments.length]; }
    function who() { return this?.name; }
    function factorial(n) { return n <= 1 ? 1 : n * factorial(n - 1); }
    function old() { return Array.prototype.slice.call(arguments, 1); }
    const hoisted = later();
    function later() { return 'later'; }
    function main() {
      log(d(1), d(1, undefined, { c: 4 }), who.call({ name: 'n' }), who.apply({ name: 'm' }, []), who.bind({ name: 'b' })(), factorial(10), old(1, 2, 3), hoisted);
      const o = { name: 'o', arrow() { return [1].map(() => this.name); }, who }; log(o.arrow(), o.who(), (0, o.who)());
      const partial = ((a, b, c) => [a, b, c]).bind(null, 1, 2); log(partial(3));
      const f = function inner(n) { return n ? inner(n - 1) : 'done'; }; log(f(3));
      var v = 1; { var v = 2; } log(v); if (true) { var w = 'hoisted'; } log(w);
    }`,
  'generators and iterators': `
    function* numbers(to) { try { for (let i = 1; i <= to; i++) { const got = yield i; if (got) log('got', got); } return 'end'; } finally { log('closed'); } }
    function* outer() { const r = yield* numbers(2); log('r', r); yield 'last'; }
    class Range { constructor(n) { this.n = n; } *[Symbol.iterator]() { for (let i = 0; i < this.n; i++) yield i; } }
    const manual = { [Symbol.iterator]() { let i = 0; return { next: () => ({ value: i, done: i++ >= 2 }), return() { log('return'); return {}; } }; } };
    function main() {
      log([...numbers(3)], [...outer()], [...new Range(3)], Math.max(...new Range(4)));
      for (const n of numbers(10)) { if (n === 2) break; }
      for (const n of manual) { if (n === 1) break; }
      const it = numbers(5); log(it.next(), it.next('hey'), it.return('stop'), it.next());
      const [a, b] = numbers(9); log(a, b);
      const bad = numbers(2); bad.next(); try { bad.throw(new Error('in')); } catch (e) { log(e.message); }
    }`,
  'async generators and for await': `
    const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    async function* ticks(n) { try { for (let i = 0; i < n; i++) { await wait(5); yield i; } } finally { log('cleaned'); } }
    async function main() {
      for await (const t of ticks(3)) log(t);
      for await (const t of ticks(3)) if (t === 1) break;
      async function* held() {
        try {
          yield 'in';
        } finally {
          log(await wait(1).then(() => 'given back'));
        }
      }
      for await (const t of held()) break;
      try {
        for await (const t of held()) throw new Error('lost');
      } catch (error) {
        log(error.message);
      }
      for await (const t of [wait(1).then(() => 'p'), 'q']) log(t);
      const it = ticks(1); log(await it.next(), await it.next());
    }`,
  enums: `
    enum Level { Low, Mid = 5, High, Text = 'text' }
    enum Flag { A = 1 << 0, B = 1 << 1, Both = A | B }
    function main() { log(Level.Low, Level.High, Level[5], Level.Text, Flag.Both, Flag[3], Level); }`,
  'tagged templates and symbols': `
    const tag = (texts, ...values) => texts.join('|') + values.join('&');
    const s = Symbol('s');
    function main() { const o = { [s]: 1, a: 2 }; log(tag\`a\${1}b\${2}c\`, o[s], Object.keys(o), s === s, Symbol.for('x') === Symbol.for('x')); }`,
  'prototypes and inherits': `
    function Animal(name) { this.name = name; }
    Animal.prototype.speak = function () { return this.name + ' speaks'; };
    Animal.create = (name) => new Animal(name);
    function Dog(name) { Animal.call(this, name); }
    Dog.prototype = Object.create(Animal.prototype, {});
    Dog.prototype.constructor = Dog;
    Dog.prototype.bark = function () { return 'wuff'; };
    class Puppy extends Dog { speak() { return super.speak() + ' softly'; } }
    function main() { const d = new Dog('rex'); log(d.speak(), d.bark(), d instanceof Animal, Animal.create('cat').speak(), new Puppy('p').speak(), Object.getPrototypeOf(d) === Dog.prototype); }`,
  'a file that keeps its names to itself': `
    const store = (function () { const held = {}; return { put: (k, v) => { held[k] = v; }, get: (k) => held[k] }; })();
    function main() { store.put('a', 1); log(store.get('a'), store.get('b')); (() => log('now'))(); }`,
  'using closes what it opened': `
    const open = (name) => ({ name, [Symbol.dispose]() { log('close', name); } });
    const later = (name) => ({ async [Symbol.asyncDispose]() { log('closing', name); await null; log('closed', name); } });
    async function main() {
      { using a = open('a'), b = open('b'); using none = null; log('work', a.name, b.name); }
      try { await using c = later('c'); throw new Error('x'); } catch (e) { log(e.message); }
      return 'end';
    }`,
  'comma, void, ternary, getters called once': `
    function main() { let n = 0; const next = () => n++; const l = [0, 0, 0]; l[next()] += 5; l[next()]++; const o = { get x() { log('read'); return 1; } }; o.x; return [l, n, (1, 2), n > 1 ? 'a' : 'b']; }`,
};

test.for(Object.entries(PROGRAMS))('%s', async ([, code]) => {
  const ours = interpret(parse(code, { range: true, sourceType: 'script' }));
  const { outputText } = ts.transpileModule(code, { compilerOptions: { target: ts.ScriptTarget.ES2022 } });
  expect(ours).toEqual(await reality.run(outputText));
  expect(ours?.join()).not.toContain(UNKNOWN);
});
