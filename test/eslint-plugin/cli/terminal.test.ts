import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { Terminal, widthOf, wrapped } from '../../../eslint-plugin/src/cli/shared/terminal.ts';

test('a colour terminal gets our styles, and no escape sequence of the user', () => {
  const screen = Object.assign(new PassThrough(), { isTTY: true, hasColors: () => true });
  const terminal = new Terminal(false, screen);
  terminal.say(`${terminal.styled('red', 'a\u001B[31m')}\rb`);
  expect(String(screen.read())).toBe('\u001B[31ma\\u001b[31m\u001B[39m\\u000db\n');
  expect(widthOf(terminal.styled('red', '锁e\u0301'))).toBe(3);
});

test.each([
  ['see src/orders/lock.ts for it', '  see\n  src/orders/lock.ts\n  for it'],
  ['先加锁再，释放锁', '  先加锁\n  再，释放\n  锁'],
  ['用到：src/a.ts、src/b.ts', '  用到：\n  src/a.ts、\n  src/b.ts'],
])('%s wraps by columns', (text, expected) => {
  expect(wrapped(text, '  ', 10)).toBe(expected);
});
