/** `WeakMap.prototype.getOrInsertComputed`, which Node 24 and edge runtimes lack. Nothing is stored if `create` throws. */
export function getOrCreate<Key extends object, Value extends object>(
  map: WeakMap<Key, Value>,
  key: Key,
  create: () => Value,
): Value {
  let value = map.get(key);
  if (!value) map.set(key, (value = create()));
  return value;
}
