/** Finds the disable comments that do nothing: they name no rule, or hide no finding. */
import { tracked } from 'lockproof-engine/caches';
import { luaLanguage } from '../frontends/lua/language.ts';
import { directivesIn } from '../frontends/parse/observed.ts';
import { LineMap } from '../frontends/parse/lines.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Location } from '../project/records/index.ts';
import { listUnfilteredReports, locateCause, type RuleDefinition } from '../rules/define-rule.ts';
import { readDirectives, type Disable, type Directives } from '../rules/directives.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { resolveRule } from '../rules/levels.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import type { Span } from '../support/types.ts';
import { attemptOr } from '../workspace/errors.ts';
import { defineFact } from '../workspace/text-facts.ts';
import type { Session } from './session.ts';

export interface CommentFault extends Location {
  readonly kind: 'unknownRule' | 'unused';
  /** Without its prefix. Null for a comment that names no rule. */
  readonly rule: string | null;
}

/** A place where a comment that names the rule has an effect. */
interface Place extends Span {
  readonly rule: string;
}

const MAY_DISABLE = defineFact(
  'may disable',
  (text: string) =>
    text.includes('lockproof-disable') || (text.includes(RULE_PREFIX) && text.includes('eslint-disable')),
);

/** A failure is reported where the file itself is analysed. */
export function listCommentFaults(session: Session, path: string): CommentFault[] {
  const { model } = session;
  if (!model.workspace.index.read(path, MAY_DISABLE)) return [];
  return attemptOr([], () => model.store('fixed', 'comment faults', path, () => findFaults(session, path)));
}

function findFaults(session: Session, path: string): CommentFault[] {
  const lines = new LineMap(session.model.readCode(path));
  const own = tracked(() => listPlaces(session, path).filter((place) => place.path === path));
  // A comment at a helper also hides the findings of its callers.
  const fromOthers = tracked(() =>
    listLockImporters(session.model, path)
      .flatMap((other) => listPlaces(session, other))
      .filter((place) => place.path === path),
  );
  const isUnused = ({ isOwn, hides }: Disable, name: string | null): boolean => {
    // ESLint judges its own comments. The findings of a script may be at its callers, which no import leads to.
    if (!isOwn || path.endsWith('.lua')) return false;
    // A rule that is off here may be on in another run.
    const rule = RULE_DEFINITIONS.find((each) => each.name === name);
    if (rule && (resolveRule(rule, session.requestFor(path).rules()).severity ?? 'off') === 'off')
      return false;
    const isHidden = (place: Place): boolean =>
      (name === null || name === place.rule) && hides(place.rule, place.range);
    return !own().some(isHidden) && !fromOthers().some(isHidden);
  };
  return (readDirectivesOf(session, path)?.disables ?? []).flatMap((disable) => {
    const names = disable.names
      .filter((name) => name.startsWith(RULE_PREFIX))
      .map((name) => name.slice(RULE_PREFIX.length));
    return (disable.names.length === 0 ? [null] : names).flatMap((rule): CommentFault[] => {
      const place = { ...lines.locate(path, disable.range), rule };
      if (rule !== null && !RULE_DEFINITIONS.some(({ name }) => name === rule))
        return [{ ...place, kind: 'unknownRule' }];
      return isUnused(disable, rule) ? [{ ...place, kind: 'unused' }] : [];
    });
  });
}

/** Null if the file does not parse. */
function readDirectivesOf({ model }: Session, path: string): Directives | null {
  if (path.endsWith('.lua')) {
    const body = model.readCode(path);
    const parsed = luaLanguage.parse({ body });
    return parsed.ok ? readDirectives(body, parsed.ast.comments) : null;
  }
  const parsed = model.parse(path);
  if (parsed instanceof Error) return null;
  const { text, comments } = directivesIn(parsed.sourceCode);
  return readDirectives(text, comments);
}

/** Where the analysis of a file looks for comments, in that file or in others. */
function listPlaces(session: Session, path: string): Place[] {
  const { model } = session;
  return model.store('fixed', 'commented places', path, () => {
    const file = !path.endsWith('.lua') && model.files.mayContainLock(path) ? model.open(path) : null;
    if (!file) return [];
    const layers = [...session.requestFor(path).rules(), readDirectivesOf(session, path)?.rules ?? {}];
    const placesOf = (rule: RuleDefinition): Place[] => {
      const { options } = resolveRule(rule, [...layers, model.workspace.configOf(path).rules]);
      return listUnfilteredReports(rule, file, options)
        .flatMap((report) => [{ path, range: report.range }, locateCause(report) ?? []].flat())
        .map((span) => ({ path: span.path, range: span.range, rule: rule.name }));
    };
    return RULE_DEFINITIONS.flatMap(placesOf);
  });
}
