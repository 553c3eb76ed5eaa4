/** Tells a library's own client from a wrapper of it, and from a test double. */
import { orUndefined } from '../proxies.ts';
import type { ClientAdapter } from './adapter.ts';

type Members = Record<string, unknown>;

/** Jest, Vitest, Bun and node:test give a mock function the member `mock`. */
export function hasMockFunction(client: object, method: string): boolean {
  return Boolean(
    orUndefined(() => {
      const { mock, isSinonProxy } = (client as Members)[method] as Members;
      return typeof mock === 'object' || isSinonProxy === true;
    }),
  );
}

/**
 * The client is wrapped if a subclass, a patch or a Proxy has replaced one of `methods`. The first may be patched at any time.
 *
 * @param methods those that send scripts, starting with the one for a script's text
 * @param landmark a member that the library defines on the same prototype, and that a hand-written fake has no use for
 */
export function detectStandIn(
  client: object,
  methods: readonly [string, ...string[]],
  landmark: string,
): Required<Pick<ClientAdapter, 'isWrapped' | 'mayBeMock' | 'isMock'>> {
  let library = client;
  for (let each: object | null = client; each; each = Reflect.getPrototypeOf(each)) {
    if (Object.hasOwn(each, landmark)) library = each;
  }
  const isReplaced = (name: string): boolean => (client as Members)[name] !== (library as Members)[name];
  const wasWrapped = library === client || methods.some(isReplaced);
  return {
    isWrapped: () => wasWrapped || isReplaced(methods[0]),
    mayBeMock: (client as Members)[landmark] === undefined,
    isMock: () => hasMockFunction(client, methods[0]),
  };
}
