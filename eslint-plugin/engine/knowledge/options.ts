/** The options of Redis commands, as the server reads them. `clients.ts` has the spellings of the clients. */
import { TTL_OPTIONS } from './commands.ts';

/** A command takes one keyword of each group. */
type Group = 'condition' | 'expiry' | 'length' | 'reply';

interface KeywordSpec {
  readonly group: Group;
  readonly hasOperand?: true;
}

const KEYWORDS = {
  NX: { group: 'condition' },
  XX: { group: 'condition' },
  FNX: { group: 'condition' },
  FXX: { group: 'condition' },
  IFEQ: { group: 'condition', hasOperand: true },
  IFNE: { group: 'condition', hasOperand: true },
  IFDEQ: { group: 'condition', hasOperand: true },
  IFDNE: { group: 'condition', hasOperand: true },
  EX: { group: 'expiry', hasOperand: true },
  PX: { group: 'expiry', hasOperand: true },
  EXAT: { group: 'expiry', hasOperand: true },
  PXAT: { group: 'expiry', hasOperand: true },
  KEEPTTL: { group: 'expiry' },
  PERSIST: { group: 'expiry' },
  GT: { group: 'length' },
  LT: { group: 'length' },
  GET: { group: 'reply' },
} as const satisfies Record<string, KeywordSpec>;

export type Keyword = keyof typeof KEYWORDS;

export const isKeyword = (word: string): word is Keyword => Object.hasOwn(KEYWORDS, word);

interface Comparison {
  /** The command acts if the stored value equals the operand, or if it differs. */
  readonly actsIf: 'different' | 'equal';
  /** True if the operand is the XXH3 digest of a value. */
  readonly isDigest: boolean;
}

const COMPARISONS: Readonly<Partial<Record<Keyword, Comparison>>> = {
  IFEQ: { actsIf: 'equal', isDigest: false },
  IFNE: { actsIf: 'different', isDigest: false },
  IFDEQ: { actsIf: 'equal', isDigest: true },
  IFDNE: { actsIf: 'different', isDigest: true },
};

export const comparisonOf = (word = ''): Comparison | undefined =>
  isKeyword(word) ? COMPARISONS[word] : undefined;

interface Grammar {
  /** The position of the first option. MSETEX has its options after as many pairs as its first argument counts. */
  readonly from: number | 'afterPairs';
  readonly keywords: readonly Keyword[];
  /** The word that ends the options. */
  readonly until?: string;
  /** The condition that the command has without a keyword. Its operand comes first. */
  readonly implies?: Keyword;
}

const TTLS = [...TTL_OPTIONS].filter(isKeyword);
const COMPARING = Object.keys(COMPARISONS).filter(isKeyword);
const OF_EXPIRE: Grammar = { from: 2, keywords: ['NX', 'XX', 'GT', 'LT'] };
const OF_DELIFEQ: Grammar = { from: 1, keywords: [], implies: 'IFEQ' };

/** Redis 8.4 has all of these but DELIFEQ and CAD. Valkey 9 has DELIFEQ in place of DELEX, and of the comparisons only IFEQ. */
const GRAMMARS: ReadonlyMap<string, Grammar> = new Map(
  Object.entries<Grammar>({
    set: { from: 2, keywords: ['NX', 'XX', ...COMPARING, ...TTLS, 'KEEPTTL', 'GET'] },
    msetex: { from: 'afterPairs', keywords: ['NX', 'XX', ...TTLS, 'KEEPTTL'] },
    hsetex: { from: 1, until: 'FIELDS', keywords: ['FNX', 'FXX', ...TTLS, 'KEEPTTL'] },
    getex: { from: 1, keywords: [...TTLS, 'PERSIST'] },
    delex: { from: 1, keywords: COMPARING },
    delifeq: OF_DELIFEQ,
    cad: OF_DELIFEQ,
    expire: OF_EXPIRE,
    pexpire: OF_EXPIRE,
    expireat: OF_EXPIRE,
    pexpireat: OF_EXPIRE,
  }),
);

interface Option<Argument> {
  readonly keyword: Keyword;
  readonly operand?: Argument | undefined;
}

export interface Options<Argument> extends Partial<Record<Group, Option<Argument>>> {
  /** The arguments before the options. */
  readonly operands: readonly Argument[];
  /** What is no keyword of the command, lacks its operand, or contradicts an earlier keyword. */
  readonly unread: readonly Argument[];
  /** The arguments after the word that ends the options. */
  readonly rest: readonly Argument[];
}

/**
 * Sorts the arguments of a command. One without options has only operands.
 * @param name in lower case
 * @param wordOf an argument's text in upper case, or an empty string if that is unknown
 */
export function parseOptions<Argument>(
  name: string,
  args: readonly Argument[],
  wordOf: (argument: Argument | undefined) => string,
): Options<Argument> {
  const grammar = GRAMMARS.get(name);
  if (!grammar) return { operands: args, unread: [], rest: [] };
  const { from, keywords, until, implies } = grammar;
  // An unknown count is taken to reach up to the first keyword.
  const findKeyword = (): number => args.findIndex((arg, at) => at % 2 === 1 && isKeyword(wordOf(arg)));
  const count = from === 'afterPairs' ? Number(wordOf(args[0])) : 0;
  const start = from !== 'afterPairs' ? from : count > 0 ? 1 + 2 * count : findKeyword();
  const operands = start < 0 ? args : args.slice(0, start);
  const rest = args.slice(operands.length);
  const read: Partial<Record<Group, Option<Argument>>> = {};
  const unread = args.length < start ? args.slice(0, 1) : [];
  if (implies && rest.length > 0) read.condition = { keyword: implies, operand: rest.pop() };
  else if (implies) unread.push(...operands);
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const word = wordOf(arg);
    if (word === until) break;
    const keyword = keywords.find((one) => one === word);
    const spec: KeywordSpec | undefined = keyword && KEYWORDS[keyword];
    const operand = spec?.hasOperand ? rest.shift() : undefined;
    const earlier = spec && read[spec.group];
    const isRepeated = earlier?.keyword === keyword && !comparisonOf(keyword);
    if (!keyword || !spec || (spec.hasOperand && !operand) || (earlier && !isRepeated)) unread.push(arg);
    else read[spec.group] = { keyword, operand };
  }
  return { ...read, operands, unread, rest };
}
