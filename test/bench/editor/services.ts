/** A chain of services. Each method holds a lock from an imported class, branches often, and calls the next service. */
import type { Project } from '../../support/project.ts';

const SERVICES = ['Order', 'Payment', 'Stock', 'Delivery'];
const ACTIONS = ['create', 'confirm', 'amend', 'suspend', 'resume', 'cancel'];
const BRANCHES = 12;

const MUTEX = `import type { Redis } from 'ioredis';

const UNLOCK = 'if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end return redis.call("DEL", KEYS[1])';

export class Mutex {
  constructor(private readonly redis: Redis) {}

  async tryLock(key: string) {
    const owner = crypto.randomUUID();
    if ((await this.redis.set(key, owner, 'PX', 15000, 'NX')) === null) return undefined;
    return async () => {
      if ((await this.redis.eval(UNLOCK, 1, key, owner)) === 0) console.error('The lease was lost');
    };
  }
}
`;

const branch = (
  _: unknown,
  index: number,
): string => `      const item${index} = await this.items.load(id, ${index});
      if (item${index}?.isPending) {
        await this.items.save(item${index}.id, { isPending: false });
      }
`;

const method = (service: string, action: string): string => `  async ${action}(id: string) {
    const unlock = await this.mutex.tryLock(\`lock:${service}:${action}:\${id}\`);
    if (!unlock) return;
    try {
${Array.from({ length: BRANCHES }, branch).join('')}      await this.next.${action}(id);
    } finally {
      await unlock();
    }
  }
`;

/** Returns the name of the first service's file. */
export function writeServices({ write }: Project): string {
  write('Mutex.ts', MUTEX);
  for (const [index, name] of SERVICES.entries()) {
    const next = SERVICES[index + 1];
    write(
      `${name}.ts`,
      `import { Mutex } from './Mutex';
${next ? `import { ${next} } from './${next}';` : ''}
export class ${name} {
  constructor(private mutex: Mutex, private items: Repository, private next: ${next ?? 'Carrier'}) {}
${ACTIONS.map((action) => method(name, action)).join('')}}
`,
    );
  }
  return 'Order.ts';
}
