/** Format strings: `util.format('lock:%s', id)` and its equivalents in other languages. */
import { asString } from '../operators.ts';
import { concat, constant, type Value } from '../values.ts';
import type { CallSite } from './index.ts';
import { fillText } from './substrings.ts';

/** `%s`, `%08d`, `%(name)s` */
const BEHIND_PERCENT = /%(?:\(\w+\))?[-+# 0]*\d*(?:\.\d+)?[a-zA-Z]/;
/** `{}`, `{0}`, `{name}` */
const IN_BRACES = /\{[^{}]*\}/;

const formatBy =
  (placeholder: RegExp) =>
  ([format = constant(''), ...values]: readonly Value[], { scope }: CallSite): Value => {
    const given = values.map((value) => asString(value, scope));
    const last = given.at(-1) ?? constant('');
    // One value may fill several places: `'%(shop)s:%(id)s' % order`.
    const parts = fillText(asString(format, scope), placeholder, () => given.shift() ?? last);
    // Unused values are appended, so results of an unknown format still differ when their values do.
    return concat([...parts, ...given.flatMap((value) => [constant(':'), value])]);
  };

/** Intrinsics that the frontends emit. */
export const FORMATS = {
  'String.format': formatBy(BEHIND_PERCENT),
  'String.fill': formatBy(IN_BRACES),
};
