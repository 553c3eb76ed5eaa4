/** The CLI's messages in each language. Every command keeps its catalog beside its code. */
import { languageOf, localize, type Localized } from 'eslint-plugin-lockproof/text';
import { catalog as check } from '../check/texts.ts';
import { catalog as doctor } from '../doctor/texts.ts';
import { catalog as explain } from '../explain/texts.ts';
import { catalog as init } from '../init/texts.ts';
import { catalog as initTest } from '../init-test/texts.ts';
import { catalog as prove } from '../prove/texts.ts';
import { catalog as report } from '../report/texts.ts';
import { catalog as ttl } from '../ttl/texts.ts';
import { catalog as watch } from '../watch/texts.ts';
import { catalog as common } from './common.ts';

/** In the order in which the help lists the commands. */
const commands = { init, check, explain, report };
const liveTools = { prove, 'init-test': initTest, ttl, doctor, watch };
const catalog = { ...common, ...commands, ...liveTools };

export type CommandName = keyof typeof commands | keyof typeof liveTools;

export const COMMAND_NAMES = Object.keys(commands) as CommandName[];
export const LIVE_TOOL_NAMES = Object.keys(liveTools) as CommandName[];

export type Texts = Localized<typeof catalog>;

export const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };

/** By the values of `--lang`. */
export const LANGUAGES: Readonly<Record<string, Texts>> = { en: TEXTS.en, 'zh-CN': TEXTS.zh };

/** Windows sets none of these variables, so there the system's locale decides. */
export const findLanguage = (env: NodeJS.ProcessEnv): keyof typeof TEXTS =>
  languageOf(
    [env.LC_ALL, env.LC_MESSAGES, env.LANG].find(Boolean) ?? new Intl.NumberFormat().resolvedOptions().locale,
  );

export const textsFor = (env: NodeJS.ProcessEnv): Texts => TEXTS[findLanguage(env)];
