import type { Node as Syntax } from 'web-tree-sitter';
import { field } from '../../syntax.js';
import { CLIENT_CONSTRUCTOR } from '../clients.js';

/** True if the file shows that the receiver is a redis-py client. A wrapper may lack `eval` and `lock`. */
export function isRedisClient(receiver: Syntax): boolean {
  const bindings = receiver.tree.rootNode
    .descendantsOfType(['assignment', 'typed_parameter'])
    .filter((binding) => binding.firstNamedChild?.text === receiver.text);
  return (
    bindings.length > 0 &&
    bindings.every((binding) => {
      const type = field(binding, 'type') ?? field(field(binding, 'right') ?? binding, 'function');
      return CLIENT_CONSTRUCTOR.test(type?.text ?? '');
    })
  );
}
