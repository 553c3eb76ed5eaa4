/** Tells `ttl - 500`, which its author has fitted to `ttl`, from `5 * SECOND`, which only shares its unit with `30 * SECOND`. */
import { closureOf } from '../../groups.ts';
import { operandsOf } from '../../interpreter/folded-numbers.ts';
import { unwrapTemplate, type Value } from '../../interpreter/values.ts';
import { amountOf } from '../ends/ttl-arguments.ts';

/** The milliseconds of a second, a minute and an hour. */
const UNITS = [1000, 60_000, 3_600_000];

/** True if one duration is computed from the other, or both from the same amount. */
export const areRelated = (a: Value, b: Value): boolean => takesAmountFrom(a, b) || takesAmountFrom(b, a);

function takesAmountFrom(duration: Value, other: Value): boolean {
  const sources = listSources(duration, operandsOf);
  return listSources(other, omitUnit).some((amount) => sources.includes(amount));
}

/** Two literals may be equal by chance, so a constant is identified by its object. */
function listSources(duration: Value, follow: typeof operandsOf): (Value | string)[] {
  const found = closureOf([unwrapTemplate(duration)], follow);
  return found.map((value) => (value.kind === 'constant' ? value : value.id));
}

function omitUnit(value: Value): readonly Value[] {
  const operands = operandsOf(value);
  const [left = NaN, right = NaN] = operands.map(amountOf);
  const isProduct = value.kind === 'unknown' ? value.name === '*' : left * right === amountOf(value);
  return operands.filter(
    (operand, index) => !(UNITS.includes(amountOf(operand)) && (isProduct || index > 0)),
  );
}
