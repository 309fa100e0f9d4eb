import { afterEach, expect, test, vi } from 'vitest';
import { commandShops, type Shop, shops, startShop } from './support/shop.js';

let shop: Shop;
afterEach(async () => {
  await shop.cluster.end();
  vi.restoreAllMocks();
});

const error = new Error('a bug in the application');
const fail = (): never => {
  throw error;
};

/** Starts a node without a logger. The state machine's method `broken` throws once the node has started. */
async function start(broken?: string) {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  let hasStarted = false;
  function machine(fee: () => unknown): object {
    const inner = (broken === 'apply' ? commandShops : shops).defineStateMachine(fee);
    if (broken === undefined) return inner;
    const method = Reflect.get(inner, broken) as ((...args: unknown[]) => unknown) | undefined;
    return { ...inner, [broken]: (...args: unknown[]) => (hasStarted ? fail() : (method?.apply(inner, args) ?? '')) };
  }
  shop = await startShop({ ids: ['1'], machine, logger: undefined });
  await shop.order();
  printed.mockClear();
  hasStarted = true;
  return printed;
}

test.each<[method: string, event: string, call: () => Promise<unknown>]>([
  ['snapshot', 'snapshot_failed', () => shop.node('1').snapshot()],
  ['digest', 'check_failed', () => shop.node('1').check()],
  ['apply', 'node_failed', () => shop.node('1').propose(['order'] as never)],
])('prints an error in %s()', async (method, event, call) => {
  const printed = await start(method);
  await shop.run(Promise.allSettled([call()]));
  expect(printed).toHaveBeenCalledWith(expect.stringContaining(`[${event}] Error: ${error.message}`));
});

test('prints an error in a subscribed query', async () => {
  const printed = await start('query');
  shop.node('1').subscribe(['fees'] as never, () => {});
  await shop.clock.advance(50);
  expect(printed).toHaveBeenCalledWith(expect.stringMatching(/\[query_failed\] .*Error/));
});

test('prints an error in a whileLeader job', async () => {
  const printed = await start();
  const stop = shop.node('1').whileLeader(fail);
  await shop.clock.advance(50);
  await shop.run(stop());
  expect(printed).toHaveBeenCalledWith(expect.stringContaining(`[job_failed] Error: ${error.message}`));
});

test('prints an unknown option of a call', async () => {
  const printed = await start();
  shop.node('1').subscribe(['fees'] as never, () => {}, { onEror() {} } as never);
  expect(printed.mock.calls).toEqual([[expect.stringMatching(/onEror.*\[unknown_option\]/)]]);
});
