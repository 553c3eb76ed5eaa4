/** Finds a key on a given shard. https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/#key-distribution-model */
import { hashedPart } from '../../companion.ts';
import type { Primary } from '../redis/deployment.ts';

const SLOTS = 16_384;
const CRC16_POLYNOMIAL = 0x1021;

function computeSlot(key: string): number {
  let crc = 0;
  for (const byte of Buffer.from(hashedPart(key))) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc << 1) ^ (crc & 0x8000 ? CRC16_POLYNOMIAL : 0);
  }
  return crc & (SLOTS - 1);
}

/** Returns null if a hash tag in `base` pins every such key to another shard. */
export function findShardKey(base: string, { slots }: Primary): string | null {
  if (slots.length === 0) return base;
  for (let suffix = 0; ; suffix += 1) {
    const key = `${base}:${suffix}`;
    const slot = computeSlot(key);
    if (slots.some(([first, last]) => first <= slot && slot <= last)) return key;
    if (hashedPart(key) !== key) return null;
  }
}
