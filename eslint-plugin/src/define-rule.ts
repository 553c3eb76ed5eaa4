/** The one way in which a Lockproof rule is made: gate, model, report. */
import type { Rule } from 'eslint';
import type { Finding as Defect } from 'lockproof-engine';
import { byHand, type Reason } from './fixes/by-hand.js';
import { offerOf, type Offer } from './fixes/offer.js';
import { SUGGESTIONS, type Repair } from './fixes/repair.js';
import type { Language } from './frontends/traits.js';
import type { Lock, Locks } from './locks/index.js';
import type { FileFacts } from './syntax/file.js';
import { readSettings, type LockproofSettings } from './settings.js';
import { openFile } from './open-file.js';
import { pageOf } from './page.js';
import { noteReport } from './reports.js';
import { inLanguage, type Text, type TextData, type Texts } from './text.js';
import type { Node, Range, SourceCode } from './types.js';

export interface RuleDocs {
  description: string;
  /** The same in Chinese, for tables and the editor. */
  descriptionZh: string;
  /** The configs that hold the rule: `recommended` and all above it, `strict` and `all`, or `all` alone. */
  config: 'recommended' | 'strict' | 'all';
  level?: 'error' | 'warn';
}

export interface RuleDefinition<MessageId extends string> {
  name: string;
  docs: RuleDocs;
  messages: Texts<MessageId>;
  /** The most that its reports carry; what is fixed can always be suggested instead. */
  repair: 'fix' | 'suggestion' | 'none';
  /** Options by name: a JSON schema each (with a description), the default, and the value in `strict` where it differs. */
  options?: Readonly<Record<string, RuleOption>>;
  check: (file: CheckedFile<MessageId>) => void;
  /** For rules that also speak on `.lua` files. */
  checkLua?: (file: CheckedLua<MessageId>) => void;
}

interface CheckedLua<MessageId extends string> {
  text: string;
  filename: string;
  report: (finding: { range: Range; messageId: MessageId; data: TextData }) => void;
}

interface RuleOption {
  schema: { type: 'integer' | 'boolean'; minimum?: number; description: string };
  default: number | boolean;
  strict?: number | boolean;
}

interface Finding<MessageId extends string> {
  node: Node;
  /** The end of the report, where it spans more than the node. */
  until?: Node;
  /** The place of the report, where it is a part of the node. */
  loc?: Node['loc'];
  /** The lock it is about, where the node is no part of it. */
  lock?: Lock;
  messageId: MessageId;
  data: TextData;
  /** What the engine found: repairs are tested against it. */
  finding?: Defect;
  /**
   * Ways to repair it, the best one first, worked out when somebody wants them. The first one that passes its test is offered.
   * Without any, the first reason is told.
   */
  repairs: () => Iterable<Repair | Reason | null>;
}

interface CheckedFile<MessageId extends string> {
  sourceCode: SourceCode;
  filename: string;
  settings: LockproofSettings;
  options: Readonly<Record<string, number | boolean>>;
  file: FileFacts;
  /** Null for JavaScript. */
  language: Language | null;
  locks: Locks;
  report: (finding: Finding<MessageId>) => void;
}

export interface LockproofRule {
  docs: RuleDocs;
  /** The options that `strict` and `all` set. */
  strictOptions: Readonly<Record<string, number | boolean>> | null;
  module: Rule.RuleModule;
}

/** Where a finding has no repair, its message ends with the reason. */
const withRoom = <Id extends string>(messages: Texts<Id>): Texts<Id> =>
  mapValues<Text, Text>(messages, ({ en, zh }) => ({
    en: `${en}{{byHand}}`,
    zh: `${zh}{{byHand}}`,
  })) as Texts<Id>;

export function defineRule<MessageId extends string>(definition: RuleDefinition<MessageId>): LockproofRule {
  const { name, docs, repair, options = {} } = definition;
  const messages = withRoom(definition.messages);
  const defaults = mapValues(options, (option) => option.default);
  const module: Rule.RuleModule = {
    meta: {
      type: 'problem',
      docs: docsOf(name, docs),
      ...(repair === 'fix' ? { fixable: 'code' as const } : {}),
      hasSuggestions: repair !== 'none',
      schema: schemaOf(options),
      defaultOptions: Object.keys(options).length > 0 ? [defaults] : [],
      messages: mapValues<Text, string>({ ...messages, ...SUGGESTIONS }, (text) => text.en),
    },
    create: (context) => listenersOf(context, { ...definition, messages }, defaults),
  };
  const strict = Object.entries(options).flatMap(([key, o]) =>
    o.strict === undefined ? [] : [[key, o.strict] as const],
  );
  const strictOptions = strict.length > 0 ? Object.fromEntries(strict) : null;
  return { docs, strictOptions, module };
}

/** One function for all rules: it is hot after a few files, where one a rule would stay cold. */
function listenersOf<MessageId extends string>(
  context: Rule.RuleContext,
  { name, messages, repair, check, checkLua }: RuleDefinition<MessageId>,
  defaults: Readonly<Record<string, number | boolean>>,
): Rule.RuleListener {
  if (isLua(context.sourceCode)) return checkLua ? luaVisitor(context, name, messages, checkLua) : {};
  const file = openFile(context);
  if (!file) return {};
  const { settings } = file;
  return {
    ...file.listeners(),
    'Program:exit'() {
      const facts = file.facts();
      const { language } = file;
      const repairsOf = ({ lock, finding, repairs }: Finding<MessageId>): ReturnType<typeof repairs> => {
        if (!language) return repairs();
        const { text } = facts.sourceCode;
        const { locks } = file.locks();
        return lock && finding ? language.repair({ text, path: context.filename, lock, locks, finding }) : [];
      };
      const offers = (found: Finding<MessageId>): Offer =>
        settings.fixes === 'none'
          ? {}
          : offerOf(
              { finding: found.finding ?? null, repairs: repairsOf(found), tester: file.tester() },
              settings,
              repair === 'fix',
            );
      const report = (finding: Finding<MessageId>): void => {
        const { node, loc = node.loc, lock } = finding;
        noteReport(context.id, loc.start, {
          sourceCode: facts.sourceCode,
          locks: file.locks,
          node,
          lock,
          finding: finding.finding,
        });
        const { reason, ...offer } = offers(finding);
        const data = { ...finding.data, byHand: reason ? byHand(reason, name, language?.guide) : '' };
        context.report({
          ...messageAt({ ...finding, data }, messages, settings),
          ...offer,
        } as Rule.ReportDescriptor);
      };
      check({
        sourceCode: facts.sourceCode,
        filename: context.filename,
        settings,
        // ESLint 8 knows no defaultOptions.
        options: { ...defaults, ...(context.options[0] as typeof defaults | undefined) },
        file: facts,
        language,
        get locks() {
          return file.locks();
        },
        report,
      });
    },
  };
}

const isLua = (sourceCode: unknown): boolean => (sourceCode as { isLua?: boolean }).isLua === true;

/** On a `.lua` file there is one node, the chunk, and the verdict is on its whole text. */
function luaVisitor<MessageId extends string>(
  context: Rule.RuleContext,
  name: string,
  messages: Texts<MessageId>,
  checkLua: (file: CheckedLua<MessageId>) => void,
): Rule.RuleListener {
  const { sourceCode, filename, settings } = context;
  const { language } = readSettings(settings);
  return {
    Chunk() {
      checkLua({
        text: sourceCode.text,
        filename,
        report: ({ range, messageId, data }) => {
          const [start, end] = [sourceCode.getLocFromIndex(range[0]), sourceCode.getLocFromIndex(range[1])];
          const told = { ...data, byHand: byHand('callersToken', name) };
          const message = messageOf(messages, messageId, told, language);
          context.report({ loc: { start, end }, ...message });
        },
      });
    },
  };
}

const mapValues = <T, R>(object: Readonly<Record<string, T>>, map: (value: T) => R): Record<string, R> =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

function schemaOf(options: Readonly<Record<string, RuleOption>>): NonNullable<Rule.RuleMetaData['schema']> {
  if (Object.keys(options).length === 0) return [];
  return [
    {
      type: 'object',
      additionalProperties: false,
      properties: mapValues(options, (option) => option.schema),
    },
  ];
}

/** ESLint knows three of these fields; tables and the editor read the others. */
function docsOf(name: string, docs: RuleDocs): Rule.RuleMetaData['docs'] {
  const own = { descriptionZh: docs.descriptionZh, config: docs.config, level: docs.level ?? 'error' };
  return {
    ...own,
    description: docs.description,
    recommended: docs.config === 'recommended',
    url: pageOf(name, 'en'),
  };
}

function messageAt<MessageId extends string>(
  finding: Finding<MessageId>,
  messages: Texts<MessageId>,
  { language }: LockproofSettings,
): object {
  const { node, until, messageId, data } = finding;
  const isAfter = until && until.range[0] > node.range[0];
  const loc = isAfter ? { start: node.loc.start, end: until.loc.end } : (finding.loc ?? node.loc);
  return { node, loc, ...messageOf(messages, messageId, data, language) };
}

/** By its id where ESLint knows the text. */
const messageOf = <Id extends string>(texts: Texts<Id>, id: Id, data: TextData, language: keyof Text) => ({
  ...(language === 'en' ? { messageId: id } : { message: texts[id][language] }),
  data: inLanguage(data, language),
});
