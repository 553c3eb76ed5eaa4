/** The script that a fix writes for a renewal by a plain SET. It still takes a free key, and spares that of another owner. */
import { tracked } from 'lockproof-engine/caches';
import { outlineScript } from 'lockproof-engine/lua';

export const KEEP_SCRIPT = [
  "\tlocal owner = redis.call('get', KEYS[1])",
  '\tif not owner or owner == ARGV[1] then',
  "\t\tredis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])",
  '\t\treturn 1',
  '\tend',
  '\treturn 0',
];

export const shapeOfKeepScript = tracked(() => outlineScript(KEEP_SCRIPT.join('\n'))?.shape);
