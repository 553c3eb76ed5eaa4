/** A line of Prometheus text: a bucket of a histogram. https://prometheus.io/docs/instrumenting/exposition_formats/ */
import { toKeyPattern } from '../redis/key-pattern.ts';
import { isAmount } from './read-event.ts';
import type { Records } from './record.ts';

const BUCKET = /^([a-zA-Z_:][\w:]*)_bucket\{(.*)\}\s+(\S+)/;
const LABEL = /(\w+)="((?:\\.|[^"\\])*)"/g;

/** Returns false unless the line is a bucket of hold times or round trips. */
export function readMetric(line: string, records: Records): boolean {
  const [, name = '', labels = '', value = ''] = BUCKET.exec(line) ?? [];
  const count = Number(value);
  const labelValues = new Map([...labels.matchAll(LABEL)].map(([, label = '', text = '']) => [label, text]));
  const bound = labelValues.get('le');
  if (bound === undefined || !isAmount(count)) return false;
  const unit = /_(?:ms|milliseconds)$/.test(name) ? 1 : 1_000;
  const toMs = bound === '+Inf' ? Infinity : Number(bound) * unit;
  const isHold = /(?<!thres)hold|held/.test(name);
  if (!(toMs >= 0) || !(isHold || name.includes('round_trip'))) return false;
  const record = records.get(toKeyPattern(labelValues.get('lockproof_lock') ?? ''));
  // Series for several processes or outcomes add up.
  (isHold ? record.holdBuckets : record.roundTripBuckets).add(toMs, count);
  return true;
}
