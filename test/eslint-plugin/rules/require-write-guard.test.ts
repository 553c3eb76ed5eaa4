import { ruleNamed } from '../../support/hosts/eslint.ts';
import { tester } from './tester.ts';
import { locked } from './snippets.ts';

tester.run('require-write-guard', ruleNamed('require-write-guard'), {
  valid: [
    {
      name: 'a conditional update',
      code: locked(
        "await db.query('update stock set units = units - $1 where id = $2 and units >= $1', [1, key]);",
      ),
    },
    {
      name: 'a fence',
      code: locked(
        "await db.query('update stock set units = $1, fence = $2 where id = $3 and fence < $2', [1, 2, key]);",
      ),
    },
    { name: 'a read', code: locked("await db.query('select units from stock where id = $1', [key]);") },
    {
      name: 'outside of a lock',
      code: "export const save = (db: any) => db.query('update stock set units = 1 where id = $1', [1]); // NX redis.call",
    },
    {
      name: 'Prisma with a version',
      code: locked('await db.stock.update({ where: { id: key, version: 3 }, data: { units: 1 } });'),
    },
  ],
  invalid: [
    {
      name: 'the row alone',
      code: locked("await db.query('update stock set units = $1 where id = $2', [1, key]);"),
      errors: [{ messageId: 'unguardedWrite', line: 6 }],
    },
    {
      name: 'in a template',
      code: locked('await db.execute(`update stock set units = ${1} where id = ${key} returning units`);'),
      errors: [{ messageId: 'unguardedWrite', line: 6 }],
    },
    {
      name: 'Prisma by id',
      code: locked('await db.stock.update({ where: { id: key }, data: { units: 1 } });'),
      errors: [{ messageId: 'unguardedWrite', line: 6 }],
    },
  ],
});
