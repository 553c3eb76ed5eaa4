/** The many ways in which Go says the same. Right locks have wrong twins, so that silence is not blindness. */
import { describe, expect, test } from 'vitest';
import { lintGo, type Options } from './lint.ts';

const SET_NX = 'rdb.SetNX(ctx, key, token, ttl)';
const DO_SET = 'conn.Do("SET", key, token, "NX", "PX", 8000)';
const EVAL = 'rdb.Eval(ctx, compares, []string{key}, token)';
const BUILT = 'client.Do(ctx, client.B().Set().Key(key).Value(token).Nx().Px(ttl).Build())';
const TAKE = `if !${SET_NX}.Val() { return ErrBusy }`;
const GIVE = `if n, _ := ${EVAL}.Int(); n == 0 { log.Print("lost") }`;
const DELETE = 'rdb.Del(ctx, key)';
const WRONG = { token: 'token := "1"', give: DELETE };

const defects = (body: string, options?: Options): (string | undefined)[] =>
  lintGo(body, options).map(({ messageId }) => messageId);

const locked = ({ token = 'token := uuid.NewString()', take = TAKE, give = GIVE }): string => `
const compares = \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0\`
type server struct { background context.Context }
func pay(ctx context.Context, id string) error {
	key := "lock:" + id
	${token}
	${take}
	charge(ctx, id)
	${give}
	return nil
}`;

test.each([
  [
    'a command that is kept under any name',
    `nx := ${SET_NX}
      if !nx.Val() { return ErrBusy }`,
  ],
  [
    'the error of a kept command',
    `status := rdb.SetArgs(ctx, key, token, redis.SetArgs{Mode: "NX", TTL: ttl})
      if status.Err() != nil { return ErrBusy }`,
  ],
  [
    'options in a variable',
    `how := redis.SetArgs{Mode: "NX", TTL: ttl}
      if rdb.SetArgs(ctx, key, token, how).Err() != nil { return ErrBusy }`,
  ],
  [
    'options with a constant and a moment',
    'if rdb.SetArgs(ctx, key, token, redis.SetArgs{Mode: string(redis.NX), ExpireAt: until}).Err() != nil { return ErrBusy }',
  ],
  [
    'the empty text for nothing',
    `said, _ := redis.String(${DO_SET})
      if said == "" { return ErrBusy }`,
  ],
  [
    'redigo: nothing is no error',
    `said, err := ${DO_SET}
      if err != nil { return err }
      if said == nil { return ErrBusy }`,
  ],
  [
    'redigo: converted afterwards',
    `said, err := ${DO_SET}
      if _, err = redis.String(said, err); err != nil { return ErrBusy }`,
  ],
  [
    'redigo under another name',
    `if _, err := redigo.String(${DO_SET}); err == redigo.ErrNil { return ErrBusy }`,
  ],
  [
    'redigo with a context',
    'if _, err := redis.String(redis.DoContext(conn, ctx, "SET", key, token, "NX", "EX", 8)); err != nil { return ErrBusy }',
  ],
  [
    'an error that is handed on with its value',
    `take := func() (string, error) { return redis.String(${DO_SET}) }
      if _, err := take(); err != nil { return ErrBusy }`,
  ],
  ['valkey-go', `if valkey.IsValkeyNil(${BUILT}.Error()) { return ErrBusy }`],
  [
    'rueidis: a kept answer',
    `resp := ${BUILT}
      if rueidis.IsRedisNil(resp.Error()) { return ErrBusy }`,
  ],
  [
    'radix 3',
    `var said string
      pool.Do(radix.Cmd(&said, "SET", key, token, "NX", "EX", "8"))
      if said != "OK" { return ErrBusy }`,
  ],
  [
    'radix 4, which may get nothing',
    `var maybe radix.Maybe
      pool.Do(ctx, radix.FlatCmd(&maybe, "SET", key, token, "NX", "EX", 8))
      if maybe.Null { return ErrBusy }`,
  ],
  [
    'GoFrame',
    `v, _ := g.Redis().Do(ctx, "SET", key, token, "NX", "EX", 8)
      if v.IsNil() { return ErrBusy }`,
  ],
  [
    'GoFrame with options',
    `v, _ := g.Redis().Set(ctx, key, token, gredis.SetOption{NX: true, TTLOption: gredis.TTLOption{EX: &seconds}})
      if v.String() != "OK" { return ErrBusy }`,
  ],
  [
    "a house's SetNX that answers a number",
    'if n, _ := store.SetNX(ctx, key, token, 8); n.(int64) != 1 { return ErrBusy }',
  ],
  [
    "a house's SetNX that brings an error alone",
    'if err := store.SetNX(ctx, key, token, ttl); err != nil { return err }',
  ],
  [
    'an answer through a channel',
    `said := make(chan bool)\ngo func() { said <- ${SET_NX}.Val() }()\nif !<-said { return ErrBusy }`,
  ],
  ['a try at each tick', `for range ticker.C { if ${SET_NX}.Val() { break } }`],
  ['the length of the answer', `if said, _ := redis.String(${DO_SET}); len(said) == 0 { return ErrBusy }`],
  ['the constant first', `if false == ${SET_NX}.Val() { return ErrBusy }`],
  ['an assertion on the error', `_, err := redis.String(${DO_SET})\nmust.CheckErr(err)`],
  ['go-zero', 'if ok, _ := store.SetnxExCtx(ctx, key, token, 8); !ok { return ErrBusy }'],
  [
    'a context under any name',
    `short, cancel := context.WithTimeout(ctx, ttl)
      defer cancel()
      if !rdb.SetNX(short, key, token, ttl).Val() { return ErrBusy }`,
  ],
  ['a context in a field', 'if !rdb.SetNX(app.background, key, token, ttl).Val() { return ErrBusy }'],
  [
    'a context that a function ignores',
    `take := func(_ context.Context, name string) bool { return rdb.SetNX(ctx, name, token, ttl).Val() }
      if !take(ctx, key) { return ErrBusy }`,
  ],
  ['an assertion', `check.Assert(${SET_NX}.Val(), "busy")`],
  ['a logger that ends the process', `if !${SET_NX}.Val() { app.logger.Fatal("busy") }`],
  [
    'a jump back',
    `again:
      ok := ${SET_NX}.Val()
      if !ok { time.Sleep(ttl); goto again }`,
  ],
  [
    'a loop with a label',
    `waiting:
      for i := 0; ; i++ {
      if !${SET_NX}.Val() { continue waiting }
      break
      }`,
  ],
  [
    'a loop over a number',
    `ok := false
      for range 3 {
      if ok = ${SET_NX}.Val(); ok { break }
      }
      if !ok { return ErrBusy }`,
  ],
  [
    'a switch on the call',
    `switch ${SET_NX}.Val() {
      case false: return ErrBusy
      case true:
      default: return nil
      }`,
  ],
  [
    'a wrapped error',
    `take := func() error {
      if !${SET_NX}.Val() { return fmt.Errorf("order: %w", ErrBusy) }
      return nil
      }
      if errors.Is(take(), ErrBusy) { return ErrBusy }`,
  ],
  [
    'an error that somebody else makes',
    `take := func() error {
      if !${SET_NX}.Val() { return codes.Conflict("busy") }
      return nil
      }
      if err := take(); err != nil { return ErrBusy }`,
  ],
  [
    'an error in a variable called like a constant',
    `ok, errTake := ${SET_NX}.Result()
      if errTake != nil || !ok { return ErrBusy }`,
  ],
  [
    'a pipeline',
    `pipe := rdb.TxPipeline()
      cmd := pipe.SetNX(ctx, key, token, ttl)
      pipe.Exec(ctx)
      if !cmd.Val() { return ErrBusy }`,
  ],
  [
    'a key without expiry is cleared first',
    `if left := rdb.TTL(ctx, key).Val(); left.Seconds() < 0 { rdb.Del(ctx, key) }
      if !${SET_NX}.Val() { return ErrBusy }`,
  ],
  [
    'a retry by a library',
    `err := retry.Do(func() error {
      if !${SET_NX}.Val() { return ErrBusy }
      return nil
      })
      if err != nil { return ErrBusy }`,
  ],
  [
    'a text in any case',
    `said, _ := redis.String(${DO_SET})
      if !strings.EqualFold(said, "ok") { return ErrBusy }`,
  ],
])('a refusal is heard: %s', (_, take) => {
  expect(defects(locked({ take }))).toEqual([]);
  expect(defects(locked({ take, ...WRONG })).sort()).toEqual(['blindDelete', 'fixedValue']);
});

test.each([
  ['go-redis', `if err := ${SET_NX}.Err(); err != nil { return ErrBusy }`],
  ['redigo', `if _, err := ${DO_SET}; err != nil { return ErrBusy }`],
  ['radix', 'if pool.Do(radix.Cmd(nil, "SET", key, token, "NX", "EX", "8")) != nil { return ErrBusy }'],
])('a refusal is no error: %s', (_, take) => {
  expect(lintGo(locked({ take }))).toMatchObject([{ ruleId: 'lockproof/no-unchecked-acquire' }]);
});

test.each([
  [
    'a switch on the type',
    `said, _ := ${EVAL}.Result()
      switch n := said.(type) {
      case string: return nil
      case int64: if n == 0 { return ErrLost }
      }`,
  ],
  [
    'a script that answers nothing',
    'if rdb.Eval(ctx, `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return false`, []string{key}, token).Err() != nil { return ErrLost }',
  ],
  [
    'a transaction of redigo',
    `conn.Do("WATCH", key)
      if now, _ := redis.String(conn.Do("GET", key)); now != token { return ErrLost }
      conn.Send("MULTI")
      conn.Send("DEL", key)
      if all, _ := conn.Do("EXEC"); all == nil { return ErrLost }`,
  ],
  [
    'a channel',
    `n, _ := ${EVAL}.Int()
      if n == 0 { lost <- struct{}{} }`,
  ],
  [
    'a channel that is closed',
    `n, _ := ${EVAL}.Int()
      if n == 0 { close(lost) }`,
  ],
  [
    'a kept command',
    `out := ${EVAL}
      if n, _ := out.Int(); n == 0 { return ErrLost }`,
  ],
  [
    'arguments in a list',
    `keys, args := []string{key}, []any{token}
      if n, _ := rdb.Eval(ctx, compares, keys, args).Int(); n == 0 { return ErrLost }`,
  ],
  [
    'GoFrame',
    `v, _ := g.Redis().Eval(ctx, compares, 1, []string{key}, []any{token})
      if v.Int() == 0 { return ErrLost }`,
  ],
  [
    'go-zero',
    `n, _ := store.ScriptRunCtx(ctx, redis.NewScript(compares), []string{key}, []string{token})
      if n.(int64) == 0 { return ErrLost }`,
  ],
  [
    'radix',
    `var n int
      pool.Do(radix.NewEvalScript(1, compares).Cmd(&n, key, token))
      if n == 0 { return ErrLost }`,
  ],
  [
    'rueidis',
    `n, _ := client.Do(ctx, client.B().Eval().Script(compares).Numkeys(1).Key(key).Arg(token).Build()).AsInt64()
      if n == 0 { return ErrLost }`,
  ],
  [
    'a script that was loaded',
    `sha, _ := rdb.ScriptLoad(ctx, compares).Result()
      n, _ := rdb.EvalSha(ctx, sha, []string{key}, token).Int()
      if n == 0 { return ErrLost }`,
  ],
])('a loss is heard: %s', (_, give) => {
  expect(defects(locked({ give }))).toEqual([]);
  expect(defects(locked({ give, token: WRONG.token }))).toEqual(['fixedValue']);
});

test.each([
  ['b := make([]byte, 16)\nio.ReadFull(rand.Reader, b)\ntoken := fmt.Sprintf("%x", b)', 0],
  ['var b [16]byte\ncrand.Read(b[:])\ntoken := string(b[:])', 0],
  [
    'b := make([]byte, 16)\nfor i := range b { b[i] = letters[rand.Intn(len(letters))] }\ntoken := string(b)',
    0,
  ],
  ['var token string\nids.Fill(&token)', 0],
  ['made, _ := uuid.NewRandom()\ntoken := made.String()', 0],
  ['token := xid.New().String()', 0],
  ['token := strconv.FormatInt(time.Now().UnixNano(), 10)', 1],
  ['token := struct{}{}', 1],
  ['token, _ := os.Hostname()', 1],
])('tokens: %j', (token, count) => {
  expect(defects(locked({ token }))).toHaveLength(count);
});

test("go-zero's Setnx has no time to live", () => {
  const take = 'if ok, _ := store.Setnx(key, token); !ok { return ErrBusy }\nstore.Expire(key, 8)';
  expect(defects(locked({ take }))).toEqual(['nonAtomicExpiry']);
});

describe('the order of things', () => {
  test('what is deferred in a branch runs when the function ends', () => {
    const take = `if shared {\n${TAKE}\ndefer ${EVAL}\n}`;
    expect(defects(locked({ take, give: '' }))).toEqual(['uncheckedRelease']);
  });

  test('a context that is made in a branch lasts as long as the function', () => {
    const give = `ctx, cancel := context.WithCancel(ctx)\nif shared { defer cancel() }\n${GIVE}`;
    expect(defects(locked({ give }), { preset: 'strict' })).not.toContain('neverSent');
    expect(defects(locked({ give: give.replace('defer ', '') }), { preset: 'strict' })).toContain(
      'neverSent',
    );
  });

  test('a deferred function tells of a loss by a named result', () => {
    const take = `${TAKE}
      free := func() error { ${GIVE.replace('log.Print("lost")', 'return ErrLost')}; return nil }
      defer func() { err = free() }()`;
    expect(defects(locked({ take, give: '' }).replace(') error {', ') (err error) {'))).toEqual([]);
  });

  test('a jump past the work', () => {
    const take = TAKE.replace('return ErrBusy', 'goto end');
    expect(defects(locked({ take, give: `${DELETE}\nend:` }))).toEqual(['blindDelete']);
  });

  test.each([
    ['cancel()', []],
    ['close(lost)', []],
    ['lost <- true', []],
    ['defer close(lost)', []],
    ['log.Print("lost")', ['droppedRenewal']],
  ])('a goroutine renews, and on a loss: %s', (tells, expected) => {
    const take = `${TAKE}
      work, cancel := context.WithCancel(ctx)
      defer cancel()
      go func() {
        ${tells.startsWith('defer') ? tells : ''}
        for {
          select {
          case <-work.Done(): return
          case <-ticker.C:
            n, _ := rdb.Eval(ctx, "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0", []string{key}, token).Int()
            if n == 0 { ${tells.startsWith('defer') ? 'log.Print(n)' : tells}; return }
          }
        }
      }()`;
    expect(defects(locked({ take }).replace('charge(ctx', 'charge(work'))).toEqual(expected);
  });
});

describe('types', () => {
  const methods = `
func (g *guard) Lock(ctx context.Context) bool { return g.rdb.SetNX(ctx, g.key, g.value, ttl).Val() }
func (g *guard) Unlock(ctx context.Context) { g.rdb.Del(ctx, g.key) }`;
  const guard = `type guard struct { rdb *redis.Client; key, value string }${methods}`;

  test('a constructor may bring an interface', () => {
    const maker = 'func New(rdb *redis.Client, key string) Locker { return &guard{rdb, key, "1"} }';
    expect(defects(`${guard}\n${maker}`)).toEqual(['fixedValue', 'blindDelete']);
  });

  test('a constructor that takes the lock tells its caller of a refusal', () => {
    const maker = `func New(rdb *redis.Client, key string) (*guard, error) {
      g := &guard{rdb, key, uuid.NewString()}
      if !g.Lock(ctx) { return nil, ErrBusy }
      return g, nil
    }`;
    expect(defects(`${guard.replace('{ g.rdb.Del', '{ g.ticker.Stop(); g.rdb.Del')}\n${maker}`)).toEqual([
      'blindDelete',
    ]);
  });

  test('a client of the module that has methods for locks is followed', () => {
    const store = `type Store struct { rdb *redis.Client }
func (s *Store) Del(ctx context.Context, key string) error { return s.rdb.Del(ctx, key).Err() }
func (s *Store) Lock(ctx context.Context, key, owner string) bool { return s.rdb.SetNX(ctx, key, owner, ttl).Val() }`;
    const text = locked({ take: 'if !rdb.Lock(ctx, key, token) { return ErrBusy }', ...WRONG }).replace(
      'id string',
      'rdb *kv.Store, id string',
    );
    const beside = { 'go.mod': 'module example.com/shop\n', 'kv/kv.go': store };
    expect(defects(`import kv "example.com/shop/kv"${text}`, { beside })).toEqual([
      'fixedValue',
      'blindDelete',
    ]);
  });

  test('an owner within JSON is compared', () => {
    const token = 'mine := uuid.NewString()\ntoken, _ := json.Marshal(holder{ID: mine})';
    const give = `var now holder
      json.Unmarshal([]byte(rdb.Get(ctx, key).Val()), &now)
      if now.ID == mine { ${DELETE} }`;
    expect(defects(locked({ token, give }))).toEqual(['compareInClient']);
  });

  test('options may fill what a constructor leaves empty', () => {
    const maker =
      'func New(rdb *redis.Client, key string, all ...Option) *guard {\ng := &guard{rdb: rdb, key: key}\nfor _, set := range all { set(g) }\nreturn g }';
    expect(defects(`${guard}\n${maker}`)).toEqual(['blindDelete']);
  });

  test('constants that count on differ', () => {
    const take = `state := busy\nif ${SET_NX}.Val() { state = taken }\nif state != taken { return ErrBusy }`;
    expect(defects(`const (\nunknown = iota\nbusy\ntaken\n)${locked({ take })}`)).toEqual([]);
  });

  test('a value has the methods of what is embedded in it, and of other files', () => {
    const take = `j := &job{}\nj.Prepare()\nb := &other.Batch{}\nb.Prepare()\n${TAKE}`;
    expect(defects(`type job struct { base.Job }${locked({ take, ...WRONG })}`)).toEqual([
      'fixedValue',
      'blindDelete',
    ]);
  });

  test('a variable of the package has methods, though its value is not known', () => {
    const token = 'token := "1"\nkeys.Of(id)\nwait := lifetime.Milliseconds()';
    const top = 'const lifetime = 8 * time.Second\nvar keys = naming{}';
    expect(defects(top + locked({ token, give: DELETE }))).toEqual(['fixedValue', 'blindDelete']);
  });

  test('a script in a file of its own is not an empty one', () => {
    const text = locked({}).replace(/const compares.*/, '//go:embed unlock.lua\nvar compares string');
    expect(defects(text)).toEqual([]);
  });

  test('a client that is set when the program starts', () => {
    const top = 'var rdb redis.Cmdable\nvar owner string\nvar ttl int';
    expect(defects(top + locked({ token: 'token := owner', give: DELETE }))).toEqual(['blindDelete']);
  });
});

test('what a loop defers runs at the end of the function', () => {
  const claims = `
func send(ctx context.Context, ids []string) error {
	done := false
	for _, id := range ids {
		key := "claim:" + id
		if !rdb.SetNX(ctx, key, 1, time.Hour).Val() { return ErrSent }
		defer func() { if !done { ${DELETE} } }()
		prepare(id)
	}
	if err := deliver(ids); err != nil { return err }
	done = true
	return nil
}`;
  expect(defects(claims)).toEqual([]);
  expect(defects(claims.replace('done = true', ''))).toContain('blindDelete');
});

test('a token that is read from the source of randomness', () => {
  expect(
    defects(locked({ token: 'var token uint64; binary.Read(rand.Reader, binary.BigEndian, &token)' })),
  ).toEqual([]);
});

test('a watchdog that fails its group stops the work', () => {
  const take = `${TAKE}
	group.Go(func() error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(time.Second):
				n, _ := rdb.Eval(ctx, "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('expire', KEYS[1], 8) end return 0", []string{key}, token).Int()
				if n == 0 { return ErrLost }
			}
		}
	})`;
  expect(defects(locked({ take }))).toEqual([]);
  expect(defects(locked({ take: take.replace('ErrLost', 'nil') }))).toEqual(['droppedRenewal']);
});
