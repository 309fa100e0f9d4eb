import { afterEach, describe, expect, test, vi } from 'vitest';
import { defineObjects, defineStateMachine } from '../../../src/index.js';
import { type Shop, startShop } from '../support/shop.js';

let shop: Shop;
afterEach(() => shop.cluster.end());

const first = { initial: { stats: {} }, commands: { order() {} }, queries: { fees: (state: object) => state } };
const withFields = { ...first, initial: { stats: { sold: 0 }, next: 1, optional: undefined } };
const commands = { replicate: 'commands' };
const withRefund = { ...first, ...commands, commands: { order() {}, refund() {} } };

describe.each([defineStateMachine, defineObjects])('$name', (define) => {
  /** Returns a function that restarts a member with another definition. */
  async function start(definition: object, options: Parameters<typeof startShop>[0] = {}) {
    shop = await startShop({ ...options, machine: () => (define as (given: object) => () => object)(definition)() });
    await shop.order();
    return async (next: object, disk?: 'wiped') => {
      definition = next;
      await shop.restart('3', disk);
      return shop.read('3');
    };
  }
  async function refund() {
    await shop.run(shop.node('3').propose(['refund', 'key'] as never));
  }

  test.each([undefined, 'wiped'] as const)('warns of fields that a loaded state lacks (disk: %s)', async (disk) => {
    const deploy = await start(first);
    await deploy(first);
    expect(shop.logged('field_missing')).toEqual([]);
    expect(await deploy(withFields, disk)).toEqual({ stats: {} });
    expect(shop.logged('field_missing')).toMatchObject([{ message: expect.stringContaining(': stats.sold, next. ') }]);
  });

  test.each([false, true])('warns at each start after a rollback, if the new command was used: %s', async (isUsed) => {
    const deploy = await start(withRefund);
    if (isUsed) await refund();
    await deploy({ ...first, ...commands });
    await deploy({ ...first, ...commands });
    const warning = { level: 'warn', message: expect.stringContaining('the command refund changed the state') };
    expect(shop.logged('command_missing')).toMatchObject(isUsed ? [warning, warning] : []);
  });

  test('prints both warnings without a logger', async () => {
    using printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    const deploy = await start(withRefund, { logger: undefined });
    await refund();
    await deploy({ ...withFields, ...commands });
    expect(printed.mock.calls.join()).toMatch(/\[command_missing\].*\[field_missing\]/);
  });
});
