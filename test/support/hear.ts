import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { channelOf, type LockEvent } from 'lockproof/events';
import { onTestFinished } from 'vitest';
import { requireOwnProcess } from './own-process.ts';

/** The events of a type that are published from now until the end of the test. */
export function hear<T extends LockEvent['type']>(type: T): readonly Extract<LockEvent, { type: T }>[] {
  requireOwnProcess();
  const heard: Extract<LockEvent, { type: T }>[] = [];
  const listener = (event: unknown): void => void heard.push(event as never);
  subscribe(channelOf(type), listener);
  onTestFinished(() => {
    unsubscribe(channelOf(type), listener);
  });
  return heard;
}
