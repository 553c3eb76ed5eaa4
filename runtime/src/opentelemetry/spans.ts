/** Converts events to spans. An event carries its duration, so the span is recorded afterwards. */
import { SpanStatusCode, trace, type Attributes, type Tracer } from '@opentelemetry/api';
import type { LockEvent } from '../events/publish.ts';
import { errorType } from './metrics.ts';

/** @returns a recorder for an event and its lock's attributes; the active span becomes the parent */
export function spansInto(tracer: Tracer): (event: LockEvent, lock: Attributes) => void {
  const recordSpan = (name: string, ms: number, attributes: Attributes, error?: unknown): void => {
    const endTime = Date.now();
    const span = tracer.startSpan(name, { startTime: endTime - ms, attributes });
    if (error !== undefined) {
      const type = errorType(error);
      span.setAttribute('error.type', type);
      span.setStatus({ code: SpanStatusCode.ERROR, message: type });
    }
    span.end(endTime);
  };

  return (event, lock) => {
    switch (event.type) {
      case 'acquired':
      case 'busy': {
        const { type, waitMs, attempts } = event;
        recordSpan('lockproof.acquire', waitMs, {
          ...lock,
          'lockproof.outcome': type,
          'lockproof.attempts': attempts,
        });
        break;
      }
      case 'failed':
        recordSpan(
          'lockproof.acquire',
          event.waitMs,
          { ...lock, 'lockproof.outcome': 'failed' },
          event.error,
        );
        break;
      case 'worked':
        recordSpan('lockproof.work', event.workMs, lock);
        break;
      case 'lost': {
        // A loss has no duration, so it becomes an event of the active span.
        const span = trace.getActiveSpan();
        const attributes = { ...lock, 'lockproof.reason': event.reason, 'lockproof.found_at': event.at };
        if (span?.isRecording()) span.addEvent('lockproof.lost', attributes);
        break;
      }
    }
  };
}
