/** A NestJS service whose two methods take one key through a helper. A test expects the arguments of one of them. */
import { expect, it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';

const LOCKS = `import { Injectable } from '@nestjs/common';
import { Redis } from 'ioredis';

@Injectable()
export class LockService {
  constructor(private readonly redis: Redis) {}

  async acquire(name: string, seconds = 30): Promise<boolean> {
    return (await this.redis.set(\`lock:\${name}\`, '1', 'EX', seconds, 'NX')) === 'OK';
  }

  async release(name: string): Promise<void> {
    await this.redis.del(\`lock:\${name}\`);
  }
}
`;

const method = (name: string, ttl: string): string => `
  async ${name}(id: string, work: () => Promise<void>): Promise<void> {
    if (!(await this.locks.acquire(\`ticket:\${id}\`${ttl}))) throw new Error('busy');
    try {
      await work();
    } finally {
      await this.locks.release(\`ticket:\${id}\`);
    }
  }
`;

const TICKETS = `import { Injectable } from '@nestjs/common';
import { LockService } from './lock.service.js';

@Injectable()
export class TicketService {
  constructor(private readonly locks: LockService) {}
${method('sell', ', 15')}${method('cancel', '')}}
`;

const SPEC = `import { TicketService } from './ticket.service.js';

it('sells under the lock', async () => {
  const locks = { acquire: jest.fn().mockResolvedValue(true), release: jest.fn() };
  await new TicketService(locks as never).sell('7', async () => {});
  expect(locks.acquire).toHaveBeenCalledWith('ticket:7', 15);
});
`;

const vscode = await ownVscode();

it('calls the fix of a key unsafe if one request needs a review, and moves both requests', async () => {
  const project = createProject(['@nestjs/common']);
  onTestFinished(project.remove);
  project.write('stock.ts', '');
  project.write('lock.service.ts', LOCKS);
  project.write('ticket.service.ts', TICKETS);
  project.write('ticket.service.spec.ts', SPEC);
  const workbench = await vscode.open(project.folder);
  await workbench.openFile('ticket.service.ts');
  await workbench.waitForSquiggle('error');

  const [title = ''] = await workbench.openQuickFixes(18, 24);
  await workbench.saveArtifact('shared-key-menu');
  expect(title).toMatch(/^Unsafe: .*\(3 files\)/);
  await workbench.pickQuickFix(title);
  const preview = workbench.page.locator('.bulk-edit-panel');
  await preview.locator('.monaco-list-row', { hasText: 'ticket.service.spec.ts' }).waitFor();
  await workbench.saveArtifact('shared-key-preview');
  await preview.getByRole('button', { name: 'Apply' }).click();

  await workbench.saveAllUntil('the fixed test', () => project.read('ticket.service.spec.ts') !== SPEC);
  await workbench.waitForProblems('lockproof', []);
  await workbench.saveArtifact('shared-key-fixed');
  expect(project.read('lock.service.ts')).toContain('acquire(name: string, seconds = 30, token: string)');
  expect(project.read('ticket.service.ts').match(/release\(`ticket:\$\{id\}`, token\)/g)).toHaveLength(2);
});
