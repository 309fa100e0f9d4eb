import { defineObjects, defineStateMachine } from '../../../src/index.js';
import type { Storage } from '../../../src/index.js';
import { testCluster } from './cluster.js';
import type { Options } from './cluster.js';
import { watch } from './outcome.js';
import { tappedStorage } from './tapped-storage.js';

/** A state machine whose command depends on the release or the machine, through `fee`. */
export const shopDefinition = (fee: () => unknown) => ({
  initial: { fees: [] as unknown[] },
  commands: { order: (state: { fees: unknown[] }) => state.fees.push(fee()) },
  queries: { fees: (state: { fees: unknown[] }) => state.fees },
});

/** Both kinds accept the calls `['order', 'key']` and `['fees', 'key']`. */
export const shops = {
  defineStateMachine: (fee: () => unknown) => defineStateMachine(shopDefinition(fee))(),
  defineObjects: (fee: () => unknown) => defineObjects(shopDefinition(fee))(),
};

/** Every member runs the command with its own fee, so the states can differ. */
export const commandShops = {
  defineStateMachine: (fee: () => unknown) => defineStateMachine({ ...shopDefinition(fee), replicate: 'commands' })(),
  defineObjects: (fee: () => unknown) => defineObjects({ ...shopDefinition(fee), replicate: 'commands' })(),
};

interface ShopOptions extends Partial<Options> {
  readonly ids?: readonly string[];
  readonly machine?: (fee: () => unknown, id: string) => object;
}

/** Starts a cluster with the default timeouts. A member's fee is 1 unless the test sets it in `fees`. */
export async function startShop({
  ids = ['1', '2', '3'],
  machine = shops.defineStateMachine,
  ...own
}: ShopOptions = {}) {
  const fees: Record<string, unknown> = {};
  const logged: { id: string; level: string; event: unknown; message: string }[] = [];
  const options = (id: string): Partial<Options> => ({
    stateMachine: machine(() => fees[id] ?? 1, id) as never,
    heartbeatIntervalMs: undefined,
    electionTimeoutMs: undefined,
    quiesce: true,
    logger: (level, message, fields) => void logged.push({ id, level, message, event: fields?.['event'] }),
    ...own,
  });
  const storage = (inner?: Storage) => tappedStorage(inner, { hasIdentity: true });
  const cluster = testCluster({ ids, options, storage: () => storage() });
  await cluster.elect();
  const node = (id: string) => cluster.member(id).node;
  async function run<T>(call: Promise<T>): Promise<T> {
    const outcome = watch(call);
    await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends', 400_000);
    return call;
  }
  return {
    cluster,
    clock: cluster.clock,
    fees,
    node,
    run,
    logged: (event: string) => logged.filter((line) => line.event === event),
    async order(id = '1') {
      const count = await run(node(id).propose(['order', 'key'] as never, { retry: false }));
      await cluster.clock.advance(50);
      return count;
    },
    read: (id: string) => run(node(id).read(['fees', 'key'] as never)),
    differing: () => cluster.members.map((member) => member.node.status().lastCheck?.differing),
    async restart(id: string, disk: 'kept' | 'wiped' = 'kept') {
      await run(cluster.member(id).node.stop());
      await (await cluster.recreate(id, options(id), disk === 'kept' ? undefined : storage())).node.start();
    },
  };
}

export const startCommandShop = (options?: ShopOptions): Promise<Shop> =>
  startShop({ machine: commandShops.defineStateMachine, ...options });

export type Shop = Awaited<ReturnType<typeof startShop>>;
