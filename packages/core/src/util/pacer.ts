import type { Clock } from '../clock.js';

const SLICE_MS = 5;

/** Yields to the event loop by time, because the cost per byte varies widely with the objects and the codec. */
export function pacer(clock: Clock | undefined): () => Promise<void> | undefined {
  let since = clock?.now() ?? 0;
  return () => {
    if (clock === undefined || clock.now() - since < SLICE_MS) return undefined;
    return new Promise<void>((resolve) => clock.defer(resolve)).then(() => void (since = clock.now()));
  };
}
