/** The CLI's messages in each language. Every command keeps its catalog beside its code. */
import { languageOf, localize, type Localized } from 'eslint-plugin-lockproof/text';
import * as check from '../check/texts.js';
import * as doctor from '../doctor/texts.js';
import * as explain from '../explain/texts.js';
import * as init from '../init/texts.js';
import * as initTest from '../init-test/texts.js';
import * as prove from '../prove/texts.js';
import * as report from '../report/texts.js';
import * as ttl from '../ttl/texts.js';
import * as watch from '../watch/texts.js';
import * as common from './common.js';

type CatalogOf<Module> = Module extends { catalog: infer Catalog } ? Catalog : Module & { zh: unknown };

const catalogOf = <Module extends { catalog: object } | { en: object; zhCN: object }>(module: Module) =>
  ('catalog' in module ? module.catalog : { en: module.en, zh: module.zhCN }) as CatalogOf<Module>;

const catalog = {
  ...common.catalog,
  init: catalogOf(init),
  check: catalogOf(check),
  explain: catalogOf(explain),
  report: catalogOf(report),
  prove: catalogOf(prove),
  'init-test': catalogOf(initTest),
  ttl: catalogOf(ttl),
  doctor: catalogOf(doctor),
  watch: catalogOf(watch),
};

export type Texts = Localized<typeof catalog>;

const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };

/** By the values of `--lang`. */
export const LANGUAGES: Readonly<Record<string, Texts>> = { en: TEXTS.en, 'zh-CN': TEXTS.zh };

export const textsFor = (env: NodeJS.ProcessEnv): Texts =>
  TEXTS[languageOf([env.LC_ALL, env.LC_MESSAGES, env.LANG].find(Boolean))];
