/** Methods of all objects, and those of regular expressions. */
import { asString } from '../operators.ts';
import { bool, constant, UNDEFINED, type Instance } from '../values.ts';
import { callHost, toRegExp } from './host.ts';
import type { Method, Methods } from './index.ts';

/** Implements `exec` and `test`, keeping `lastIndex` between calls. */
const search =
  (name: 'exec' | 'test'): Method<Instance> =>
  (self, [text = UNDEFINED], callSite) => {
    const pattern = toRegExp(self);
    if (!pattern) return undefined;
    const last = self.properties.get('lastIndex');
    pattern.lastIndex = last?.kind === 'constant' ? Number(last.value) : 0;
    const found = callHost((subject: string) => pattern[name](subject), null, [text], callSite);
    self.properties.set('lastIndex', constant(pattern.lastIndex));
    return found;
  };

export const hasOwn: Method<Instance> = (self, [name]) => {
  if (name?.kind !== 'constant') return undefined;
  return self.properties.has(String(name.value)) ? bool(true) : self.open ? undefined : bool(false);
};

const stringify: Method<Instance> = (self, _, { scope }) => asString(self, scope);
const same: Method<Instance> = (self) => self;

export const OBJECT: Methods<Instance> = {
  exec: search('exec'),
  hasOwnProperty: hasOwn,
  test: search('test'),
  toString: stringify,
  valueOf: same,
};
