/** The CLI's messages in each language. Every command keeps its catalog beside its code. */
import { languageOf, localize, type Localized } from 'eslint-plugin-lockproof/text';
import { catalog as check } from '../check/texts.js';
import { catalog as doctor } from '../doctor/texts.js';
import { catalog as explain } from '../explain/texts.js';
import { catalog as init } from '../init/texts.js';
import { catalog as initTest } from '../init-test/texts.js';
import { catalog as prove } from '../prove/texts.js';
import { catalog as report } from '../report/texts.js';
import { catalog as ttl } from '../ttl/texts.js';
import { catalog as watch } from '../watch/texts.js';
import { catalog as common } from './common.js';

const catalog = {
  ...common,
  init,
  check,
  explain,
  report,
  prove,
  'init-test': initTest,
  ttl,
  doctor,
  watch,
};

export type Texts = Localized<typeof catalog>;

const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };

/** By the values of `--lang`. */
export const LANGUAGES: Readonly<Record<string, Texts>> = { en: TEXTS.en, 'zh-CN': TEXTS.zh };

export const textsFor = (env: NodeJS.ProcessEnv): Texts =>
  TEXTS[languageOf([env.LC_ALL, env.LC_MESSAGES, env.LANG].find(Boolean))];
