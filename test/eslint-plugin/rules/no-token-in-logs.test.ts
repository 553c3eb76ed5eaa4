import { ruleNamed } from '../../support/hosts/eslint.ts';
import { tester } from './tester.ts';
import { locked } from './snippets.ts';

tester.run('no-token-in-logs', ruleNamed('no-token-in-logs'), {
  valid: [
    { name: 'its hash', code: locked("console.log('took', hashToken(token));") },
    { name: 'the key', code: locked("console.log('took', key);") },
    { name: 'no log', code: locked('send(token);') },
  ],
  invalid: [
    {
      name: 'an argument',
      code: locked("console.log('took', token);"),
      errors: [{ messageId: 'loggedToken', line: 6, suggestions: 1 }],
    },
    {
      name: 'in a template',
      code: locked('this.logger.debug(`took ${token}`);'),
      errors: [{ messageId: 'loggedToken', line: 6, suggestions: 1 }],
    },
    {
      name: 'in an object',
      code: locked("logger.info({ key, owner: token }, 'took');"),
      errors: [{ messageId: 'loggedToken', line: 6, suggestions: 1 }],
    },
  ].map((c) => ({ ...c, settings: { lockproof: { fixes: 'suggest-only' } } })),
});
