/** Words the steps of a race and locates them, also in other files. */
import {
  mapRange,
  type FileChange,
  type Finding,
  type Lock,
  type LockRace,
} from 'eslint-plugin-lockproof/project';
import { durationIn } from '../../../../eslint-plugin/src/support/text.ts';
import type { RaceStep } from '../../protocol/messages.ts';
import { editsBetween } from './edits.ts';
import type { Context } from './projects.ts';
import type { Span } from './sources.ts';
import type { EditorFinding } from './types.ts';

const MAX_CODE_LENGTH = 80;

/** The change of a fix's first step, with the text after all steps and the formatter. */
type FormattedChange = FileChange & { readonly formatted: string };

/**
 * @param lock supplies the commands and the TTL that are in other files
 * @param fixed the changes of a fix, if the steps were replayed on its result
 */
export function describeRace(
  context: Context,
  { path, race, outline }: Finding & { race: LockRace },
  lock: Lock | undefined,
  fixed?: readonly FormattedChange[],
): NonNullable<EditorFinding['race']> {
  const { language } = context.scope;
  const sources = fixed
    ? context.sources.withTexts(new Map(fixed.map(({ path, formatted }) => [path, formatted])))
    : context.sources;
  const { deeds, costs, expiresAfterCheck, endsWell } = context.texts.race;
  const ttlMs = race.ttlMs ?? lock?.ttlMs ?? null;
  const ttl = ttlMs === null ? null : durationIn(language, ttlMs);
  const steps = race.steps.map((step, index): RaceStep => {
    const { who, deed, within, redis, holder, isHarm } = step;
    const site = step.range ? { path, range: step.range } : findRemoteSite(step, lock);
    const change = fixed?.find((file) => file.path === site?.path);
    const span = site && change ? locateAfter(change, site, step.fixedRange) : site;
    const isDecisive = fixed ? deed === 'isTold' : isHarm;
    const followsCheck = deed === 'outlives' && !site && race.steps[index - 1]?.deed === 'reads';
    const standard = followsCheck ? expiresAfterCheck : deeds[deed](who, who === 'A' ? 'B' : 'A', ttl);
    return {
      who,
      text: step.text ? `${who} ${step.text[language]}` : standard,
      code: isDecisive && span ? shorten(sources.textOf(span.path).slice(...span.range)) : null,
      redis: redis && `${redis.command} → ${redis.reply}`,
      within,
      ...(span ? sources.locate(span) : { uri: sources.uriOf(path), range: null }),
      holder,
      isHarm,
    };
  });
  return {
    key: outline?.pattern ?? race.key,
    steps,
    cost: fixed ? endsWell : (race.costText?.[language] ?? costs[race.cost]),
    expiresAfter: race.steps.some(({ deed }) => deed === 'outlives') ? ttl : null,
  };
}

function locateAfter(
  change: FormattedChange,
  { path, range }: Span,
  known: Span['range'] | null | undefined,
): Span {
  const unformatted = known ?? mapRange(range, change.edits);
  return { path, range: mapRange(unformatted, editsBetween(change.after, change.formatted)) };
}

function findRemoteSite({ deed }: LockRace['steps'][number], lock: Lock | undefined): Span | undefined {
  const role =
    deed.startsWith('takes') || deed === 'isRefused' ? 'acquire' : deed === 'deletes' ? 'release' : null;
  return lock?.uses.find((use) => use.role === role);
}

function shorten(code: string): string {
  const line = code.trim().replaceAll(/\s+/g, ' ');
  return line.length > MAX_CODE_LENGTH ? `${line.slice(0, MAX_CODE_LENGTH - 1)}…` : line;
}
