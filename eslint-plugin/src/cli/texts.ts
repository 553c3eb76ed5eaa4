/** The messages of the plugin's commands in each language. Every command keeps its catalog beside its code. */
import { localize, type Localized } from '../support/text.ts';
import { catalog as check } from './check/texts.ts';
import { catalog as explain } from './explain/texts.ts';
import { catalog as init } from './init/texts.ts';
import { catalog as report } from './report/texts.ts';
import { catalog as common } from './shared/texts.ts';

const catalog = { ...common, init, check, explain, report };

export type Texts = Localized<typeof catalog>;

export const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };
