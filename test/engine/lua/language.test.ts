/** What Lua does with known values, in the engine and on a real Redis. */
import { expect, it } from 'vitest';
import { raise, Thrown } from '../../../eslint-plugin/engine/interpreter/flow.ts';
import { constant, type Value } from '../../../eslint-plugin/engine/interpreter/values.ts';
import { runScript } from '../../../eslint-plugin/engine/lua/run.ts';
import { ownRedis } from '../../support/redis.ts';

const { redis } = await ownRedis();

const KEYS = ['lock:1', 'b'];
const ARGV = ['token', '5000', '007'];

const plain = (value: Value): unknown => {
  if (value.kind === 'list') return value.items.map(plain);
  return value.kind === 'constant' ? value.value : `unknown: ${value.id}`;
};

function simulated(script: string): unknown {
  const host = {
    send: (command: string, [first = constant('')]: readonly Value[]) => {
      if (command !== 'ECHO') raise(constant('ERR unknown command'));
      return first;
    },
    decide: () => {
      throw new Error('all is known here');
    },
  };
  try {
    const [keys, args] = [KEYS, ARGV].map((texts) => texts.map((text) => constant(text))) as [
      Value[],
      Value[],
    ];
    const reply = runScript(constant(script), keys, args, host);
    return reply ? plain(reply) : 'error';
  } catch (error) {
    if (error instanceof Thrown) return 'error';
    throw error;
  }
}

const real = (script: string): Promise<unknown> =>
  redis.eval(script, KEYS.length, ...KEYS, ...ARGV).catch(() => 'error');

const EXPRESSIONS = String.raw`
nil
true
false
3.9
-3.9
'text'
{1, 2, nil, 4}
{1, 'a', false, {3.5, {}}}
{ok = 'fine'}
{err = 'bad'}
{a = 1}
redis.error_reply('bad')
redis.status_reply('fine')
#KEYS
#ARGV
KEYS[3]
{KEYS[1], ARGV[1]}
ARGV[2] + 1
ARGV[2] == 5000
tonumber(ARGV[2]) == 5000
ARGV[3] + 0
ARGV[1] + 1
nil + 1
'10' < '9'
10 < 9
'10' < 9
nil == false
not nil
not 0
not ''
1 and 2
nil and 2
nil or 'x'
false == nil
'a' .. 1 .. 2.5
'a' .. 10
1 .. ''
'a' .. nil
'a' .. true
tostring(1e15)
tostring(1e14)
tostring(0.1)
tostring(1/3)
tostring(-1e-7)
tostring(1/0)
tostring(nil)
tostring(true)
tostring(3)
tostring(100)
tonumber('0x10')
tonumber('  12  ')
tonumber('1e3')
tonumber('12a')
tonumber('')
tonumber(' ')
tonumber('.5') * 10
tonumber('ff', 16)
tonumber('zz', 36)
tonumber('12', 2)
tonumber('101', 2)
tonumber(nil)
tonumber({})
tonumber(true)
type(nil)
type(1)
type('')
type({})
type(type)
type(KEYS)
type(redis.call('ECHO', 'x'))
redis.call('ECHO', 1.5)
redis.call('ECHO', 3.9)
redis.call('ECHO', 0.1)
redis.call('ECHO', 1e20)
redis.call('ECHO', 5000 * 2)
redis.call('ECHO', true)
redis.call('ECHO', nil)
redis.call('ECHO', {})
redis.call()
redis.pcall('ECHO', {})['err'] ~= nil
7 % 3
-7 % 3
7 % -3
2 ^ 10
7 / 2
-(3)
-'3'
- ARGV[1]
math.floor(3.7)
math.floor(-3.7)
math.ceil(3.2)
math.max(1, 5, 3)
math.min(4, 2)
math.abs(-4)
math.fmod(-7, 3)
math.pow(2, 3)
math.floor('3.7')
math.floor('x')
math.floor()
select('#', 1, 2, 3)
select(2, 'a', 'b', 'c')
select(-1, 'a', 'b', 'c')
{select(2, 'a', 'b', 'c')}
{unpack({1, 2, 3})}
{unpack({1, 2, 3}, 2)}
{unpack({1, 2, 3}, 2, 3)}
{unpack(KEYS), 'end'}
{unpack(nil)}
next({})
next({a = 1})
rawget({a = 5}, 'a')
rawequal('a', 'a')
string.len('hello')
('hello'):len()
('hello'):upper()
string.sub('hello', 2)
string.sub('hello', 2, 3)
string.sub('hello', -3)
string.sub('hello', -3, -2)
string.sub('hello', 0)
string.sub('hello', 4, 2)
string.sub('hello', '2')
string.sub(12345, 2, 3)
string.sub('hello')
string.rep('ab', 3)
string.reverse('abc')
string.byte('A')
{string.byte('ABC', 1, -1)}
string.char(72, 105)
string.lower('ABC')
string.lower(nil)
string.find('hello world', 'wor')
{string.find('hello world', 'o', 6)}
{string.find('hello', 'l+')}
{string.find('key=value', '(%w+)=(%w+)')}
{string.find('a.b', '.', 1, true)}
{string.find('a.b', '%.')}
string.find('hello', 'x')
string.match('lock:42:x', ':(%d+):')
string.match('lock:42', '%d+')
string.match('lock', '%d+')
{string.match('a-b', '(%a)%-(%a)')}
string.match('  trim  ', '^%s*(.-)%s*$')
string.match('[x]', '%[(.-)%]')
string.match('x]y', '[]]')
string.match('a-z', '[a%-]+')
string.match('aXb', '%u')
string.match('ab12', '[^%d]+')
string.match('$5', '^%$')
string.match('5$', '%d$')
string.match('a$b', 'a$b')
string.match('a^b', 'a^b')
string.match('aa', '(a)%1')
{string.gsub('hello', 'l', 'L')}
{string.gsub('hello', 'l', 'L', 1)}
{string.gsub('hello', '(l)(o)', '%2%1')}
{string.gsub('hello', 'l', '%0%0')}
{string.gsub('abc', '%w', {a = 1, b = true})}
{string.gsub('abc', '%w', function(c) if c == 'b' then return 'X' end end)}
{string.gsub('abc', '', '-')}
{string.gsub('a b', ' ', '%%')}
string.format('%s:%d', 'a', 5)
string.format('%d', 3.7)
string.format('%d', '12')
string.format('%d', 'x')
string.format('%05d|%-5d|%5d', 42, 42, 42)
string.format('%+d', 5)
string.format('%.2f', 3.14159)
string.format('%5.1f', 3.14159)
string.format('%x %X', 255, 255)
string.format('%g', 0.00001)
string.format('%%')
string.format('%s', nil)
string.format('%s')
string.format('%s', true)
string.format('%s', 1.5)
string.format('%.2s', 'abc')
string.format('%10s|%-4s|', 'abc', 'x')
string.format('%q', 'a"b')
string.format('%c', 65)
table.concat({1, 2, 'x'}, ',')
table.concat({1, 2, 3}, ',', 2)
table.concat({1, 2, 3}, ',', 2, 2)
table.concat({}, ',')
table.concat({1, {}}, ',')
table.concat({1, true}, ',')
table.concat({1, 2})
table.getn({1, 2})
table.maxn({1, 2, [10] = 3})
cjson.encode({1, 2, 'x'})
cjson.encode({a = 1})
cjson.encode({a = {1, 2}})
cjson.encode({})
cjson.encode('a/b"')
cjson.encode(nil)
cjson.encode(1.5)
cjson.encode(true)
cjson.encode({a = function() end})
cjson.encode({1, 2, [4] = 4})
cjson.decode('{"a":5}').a
cjson.decode('[1,2,null]')
cjson.decode('[1,2,null,4]')
cjson.decode('{"a":null}').a == nil
cjson.decode('{"a":null}').a == cjson.null
cjson.decode('{"a":null}').a
cjson.decode('nonsense')
cjson.decode('{"a":{"b":[1,"x"]}}').a.b[2]
cjson.decode('"text"')
cjson.decode('{"1":"x"}')[1]
cjson.null
cmsgpack.unpack(cmsgpack.pack({1, 'a'}))
bit.band(12, 10)
bit.bor(12, 10)
bit.bxor(12, 10)
bit.lshift(1, 4)
bit.rshift(256, 4)
bit.bnot(5)
KEYS.x
KEYS[1][1]
('x').y
('x').y.z
ARGV[9].x
redis.nothing
redis.nothing()
redis.REPL_ALL
redis.LOG_WARNING
redis.log(redis.LOG_DEBUG, 'x')
pcall(error, 'x')
{pcall(error, 'x')}
{pcall(function() return 1, 2 end)}
#{pcall(redis.call, 'NOSUCH')}
select(2, pcall(error, {code = 7})).code
select(2, pcall(redis.call, 'NOSUCH')).err ~= nil
redis.pcall('NOSUCH')
redis.call('NOSUCH')
error('x')
error({err = 'x'})
error()
assert(1, 'no')
assert(nil, 'no')
assert(false)
{[1] = 'a', [2] = 'b'}
{'a', 'b', [1] = 'c'}
{x = 1, 'a'}
{n = nil}
#{1, 2, 3}
#'text'
#5
{(function(...) return ... end)(1, 2)}
(function(...) return select('#', ...) end)(nil, nil)
(function(a, ...) local t = {...} return #t end)(1, 2, 3)
[[long text]]
'\65\n\\'
0x10
.5 * 4
1 == 1.0
'1' == 1
"a" < "b"
"Z" < "a"
{} == {}
KEYS == KEYS
`
  .trim()
  .split('\n');

const SCRIPTS = [
  '',
  'return',
  'local a, b = 1 return b',
  'local a, b = (function() return 1, 2 end)() return {a, b}',
  'local a = 1 do local a = 2 end return a',
  'local t = {} t.x = 1 t["y"] = 2 return t.x + t.y',
  'local t = {} t[#t + 1] = 5 t[#t + 1] = 6 return t',
  'local t = {1, 2, 3} table.remove(t, 1) return t',
  'local t = {1, 2, 3} return {table.remove(t), #t}',
  'local t = {} return table.remove(t)',
  'local t = {1, 3} table.insert(t, 2, 2) table.insert(t, 4) return t',
  'local t = {3, 1, 2} table.sort(t) return t',
  'local t = {3, 1, 2} table.sort(t, function(a, b) return a > b end) return t',
  'local s = 0 for i = 1, 10 do s = s + i end return s',
  'local s = 0 for i = 10, 1, -3 do s = s + i end return s',
  'for i = 1, 10 do if i == 4 then return i end end',
  'local s = 0 for i = 1, 0 do s = 1 end return s',
  "for i = 1, 'x' do end",
  "local s = 0 for i = 1, '3' do s = s + i end return s",
  'local s = 0 for i, k in ipairs(KEYS) do s = s + i end return s',
  'local s = "" for _, v in pairs({1, 2, 3}) do s = s .. v end return s',
  'local n = 0 for k, v in pairs({a = 1, b = 2}) do n = n + v end return n',
  'local n = 0 for k in pairs({1, 2, x = 3}) do n = n + 1 end return n',
  'local s = 0 for w in string.gmatch("a1b2", "%d") do s = s + w end return s',
  'local s = "" for k, v in string.gmatch("a=1,b=2", "(%w)=(%w)") do s = s .. v .. k end return s',
  'local i = 0 while i < 5 do i = i + 1 end return i',
  'local i = 0 while true do i = i + 1 if i > 7 then break end end return i',
  'local i = 0 repeat local j = i i = i + 1 until j == 3 return i',
  'local i = 0 while i < 60 do i = i + 1 end return i',
  'local f = function(x) return x * 2 end return f(4)',
  'local function fact(n) if n < 2 then return 1 end return n * fact(n - 1) end return fact(6)',
  'local n = 0 local function up() n = n + 1 return n end up() up() return n',
  'local call = redis.call return call("ECHO", "x")',
  'local t = {f = function(self, x) return self.v + x end, v = 3} return t:f(4)',
  'local t = {} function t.g(x) return x end return t.g(9)',
  'local t = {} function t:h(x) return x end return t:h(9)',
  'local a, b = 1, 2 a, b = b, a return {a, b}',
  'if KEYS[1] == "lock:1" then return "yes" else return "no" end',
  'if 0 then return 1 end return 2',
  'if KEYS[5] then return 1 elseif ARGV[1] then return 2 else return 3 end',
  'local ok, e = pcall(function() error("boom") end) return ok',
  'local t = setmetatable({a = 1}, {}) return t.a',
  'KEYS[1] = "other" return KEYS[1]',
  'redis.call = nil',
  'string.x = 1',
  'return 1 return 2',
  'x +',
  'local t = {} t[nil] = 1',
  'local t t.x = 1',
  'return #KEYS, 5',
  'local r = redis.status_reply("OK") return r.ok',
  'local r = redis.error_reply("ERR x") return r.err',
  'local r = redis.call("ECHO", "x") return r.ok',
  'local r = {1, 2} r[3] = false r[4] = 4 return r',
  '-- a comment\nreturn --[[ x ]] 1',
  '#!lua flags=no-writes\nreturn 5',
];

it.each([...EXPRESSIONS.map((expression) => `return ${expression}`), ...SCRIPTS])('%s', async (script) => {
  expect(simulated(script)).toEqual(await real(script));
});
