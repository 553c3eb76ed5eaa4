/** Once a helper takes a token, a caller that passes none is at fault too, and can be fixed by itself. */
import {
  isBlindDefect,
  listFaultyCommands,
  type AnalysisResult,
  type Command,
  type Sighting,
} from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { Input } from '../semantic/syntax/inputs.ts';
import { findForwardedInput, findOptionalToken } from '../semantic/redis/optional-token.ts';
import { findFile } from '../semantic/sources.ts';
import { distinct } from '../support/groups.ts';
import type { Node } from '../support/types.ts';

type Activation = Command['activation'];

interface OmittedToken {
  /** The call that leaves the token out. */
  readonly call: Node;
  /** The command on which the helper then falls back. */
  readonly fallback: Node;
}

/** The findings of a file with those of such calls, in source order. */
export function withOmittedTokens(
  { findings, sightings }: AnalysisResult,
  program: Node,
): { readonly finding: Sighting; readonly cause: Node | undefined }[] {
  const own = findings.map((finding) => ({
    finding,
    cause: listOmittedTokens(finding, program)[0]?.fallback,
  }));
  const added = sightings
    .filter(({ defect, site }) => isBlindDefect(defect) && !contains(program, site))
    .toSorted((a, b) => Number(b.confidence === 'confirmed') - Number(a.confidence === 'confirmed'))
    .flatMap((sighting) =>
      listOmittedTokens(sighting, program).map(({ call, fallback }) => ({
        finding: { ...sighting, site: call },
        cause: fallback,
      })),
    )
    .filter(
      ({ finding }) =>
        !findings.some(({ site, defect }) => site === finding.site && defect === finding.defect),
    );
  return [...own, ...distinct(added, ({ finding }) => finding.site.range.join())].sort(
    (a, b) => a.finding.site.range[0] - b.finding.site.range[0],
  );
}

/** The calls of `program` that cause a defect by passing no token to a helper of another file. */
function listOmittedTokens(sighting: Sighting, program: Node): OmittedToken[] {
  return listFaultyCommands(sighting).flatMap((command) =>
    command.callStack.flatMap((fallback) => {
      const file = findFile(fallback);
      const input =
        file && !file.traits.language && !contains(program, fallback) && findOptionalToken(fallback);
      const call = input && findOmittingCall(command.activation, input);
      return call && contains(program, call) ? { call, fallback } : [];
    }),
  );
}

/** Climbs through the functions that only hand their own token on. */
function findOmittingCall(activation: Activation | null, input: Input): Node | null {
  if (!activation) return null;
  const { fn, site, caller } = activation;
  if (fn !== input.fn) return findOmittingCall(caller, input);
  if (site?.type !== 'CallExpression' || !lacksInput(activation, input)) return null;
  const forwarded = findForwardedInput(input, site);
  return forwarded ? findOmittingCall(caller, forwarded) : site;
}

/** An unknown value does not count, although a run may guess that it is missing. */
function lacksInput({ args }: Activation, { index, option }: Input): boolean {
  const whole = args[index];
  const isRecord = option !== null && whole?.kind === 'object' && !whole.open && !whole.spread;
  const value = isRecord ? whole.properties.get(option) : whole;
  return !value || (value.kind === 'constant' && !value.value);
}
