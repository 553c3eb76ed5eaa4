/** Texts with places for values: `util.format('lock:%s', id)`, and what other languages have for it. */
import { asString } from '../operators.js';
import { concat, constant, type Value } from '../values.js';
import type { CallSite } from './index.js';

/** `%s`, `%08d`, `%(name)s` */
const BEHIND_PERCENT = /%(?:\(\w+\))?[-+# 0]*\d*(?:\.\d+)?[a-zA-Z]/;
/** `{}`, `{0}`, `{name}` */
const IN_BRACES = /\{[^{}]*\}/;

const formatBy =
  (place: RegExp) =>
  ([format = constant(''), ...values]: readonly Value[], { scope }: CallSite): Value => {
    const given = values.map((value) => asString(value, scope));
    const last = given.at(-1) ?? constant('');
    const whole = asString(format, scope);
    const parts = (whole.kind === 'template' ? whole.parts : [whole]).flatMap((part) => {
      if (part.kind !== 'constant') return [part];
      const [first = '', ...others] = String(part.value).split(place);
      // One value may fill several places: `'%(shop)s:%(id)s' % order`.
      const filled = others.flatMap((after) => [given.shift() ?? last, constant(after)]);
      return [constant(first), ...filled];
    });
    // Of a format that can't be read, two texts still differ where their values do.
    return concat([...parts, ...given.flatMap((value) => [constant(':'), value])]);
  };

/** By the names that the readers of other languages call them by. */
export const FORMATS = {
  'String.format': formatBy(BEHIND_PERCENT),
  'String.fill': formatBy(IN_BRACES),
};
