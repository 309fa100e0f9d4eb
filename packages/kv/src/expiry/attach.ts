import type { AttachContext } from '@raft/core';
import type { Expirations } from '../state-machine/expirations.js';
import { Deadlines } from './deadlines.js';
import { Expirer } from './expirer.js';
import { Ticker } from './ticker.js';

/** Records to reconcile per event-loop iteration. */
const SLICE_RECORDS = 2000;

/** Tracks deadlines on this node, and expires leases and keys while it leads. Returns a function that stops both. */
export function attachExpiry(expirations: Expirations, context: AttachContext): () => void {
  const { node } = context;
  const deadlines = new Deadlines(expirations, context.clock);
  let leadership: AbortController | undefined;
  expirations.listener = deadlines;

  const unsubscribe = node.on('role', ({ role }) => {
    leadership?.abort();
    leadership = undefined;
    if (role !== 'leader') return;
    const { signal } = (leadership = new AbortController());
    // Wait for the entries of earlier terms, which may hold renewals and ticks.
    const { lastIndex } = node.status();
    const stopWaiting = node.on('applied', ({ index }) => {
      if (index < lastIndex || signal.aborted) return;
      stopWaiting();
      lead(expirations, deadlines, context, signal);
    });
    signal.addEventListener('abort', stopWaiting);
  });

  return () => {
    unsubscribe();
    leadership?.abort();
    expirations.listener = undefined;
  };
}

function lead(expirations: Expirations, deadlines: Deadlines, context: AttachContext, signal: AbortSignal): void {
  const expirer = new Expirer(deadlines, context, signal);
  const ticker = new Ticker(expirations, deadlines, context, signal);
  deadlines.onQueued = (at) => {
    expirer.wakeBy(at);
    ticker.wake();
  };
  signal.addEventListener('abort', () => (deadlines.onQueued = undefined));

  // One pass per term is enough, because the ticks that this node proposes tell it nothing new.
  const records = expirations.view().records.entries(undefined, []);
  const reconcileSlice = (): void => {
    if (signal.aborted) return;
    for (let count = 0; count < SLICE_RECORDS; count++) {
      const next = records.next();
      if (next.done === true) return;
      deadlines.reconcile(next.value[1]);
    }
    context.clock.defer(reconcileSlice);
  };
  reconcileSlice();
}
