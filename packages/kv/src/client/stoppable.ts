import { LinkedController } from './signals.js';

/**
 * Makes a call that is canceled when `signal` aborts or the iteration is stopped. In the second case it resolves with
 * undefined, and the generator must return.
 */
export type UnlessStopped = <Value>(
  signal: AbortSignal | undefined,
  call: (signal: AbortSignal) => Promise<Value>,
) => Promise<Value | undefined>;

/**
 * Returns a generator whose `return` and `throw` cancel the call that it is waiting for. A plain generator queues them
 * behind a pending `next`, which on a quiet watch never settles.
 */
export function stoppable<Item>(
  generate: (unlessStopped: UnlessStopped) => AsyncGenerator<Item, void, void>,
  onStop?: () => void,
): AsyncGenerator<Item, void, void> {
  let isStopped = false;
  let current: LinkedController | undefined;
  const generator = generate(async (signal, call) => {
    if (isStopped) return undefined;
    const controller = (current = new LinkedController(signal));
    try {
      const value = await call(controller.signal);
      return isStopped ? undefined : value;
    } catch (error) {
      if (isStopped) return undefined;
      throw error;
    } finally {
      controller.unlink();
      current = undefined;
    }
  });
  const stop = (): void => {
    if (isStopped) return;
    isStopped = true;
    current?.abort(undefined);
    onStop?.();
  };
  const [end, fail] = [generator.return.bind(generator), generator.throw.bind(generator)];
  generator.return = (value) => {
    stop();
    return end(value);
  };
  generator.throw = (error) => {
    stop();
    return fail(error);
  };
  return generator;
}
