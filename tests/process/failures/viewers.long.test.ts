import { expect, test } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { freeBasePort } from '../../support/ports.js';

const program = new URL('../support/seat-map.mjs', import.meta.url);
const audience = { clients: 100, publicPages: 5, personalPages: 5 };
const polling = { interval: 100, timeout: 60_000 };

interface Leader {
  readonly id: string;
  readonly term: number;
}

interface Progress {
  readonly acknowledged: number;
  readonly seen: readonly number[];
  readonly problems: readonly string[];
}

/** Kills the leader under 1,000 subscriptions and constant writes. Returns the leaders that were elected under that load. */
async function failOver(): Promise<{ before: Leader[]; after: Leader[]; problems: readonly string[] }> {
  const basePort = await freeBasePort();
  const peers = Object.fromEntries(['1', '2', '3'].map((id, at) => [id, `127.0.0.1:${basePort + at}`]));
  const elected: Leader[] = [];
  const start = (id?: string): Child =>
    startChild(program, [JSON.stringify({ id, peers })], { onEvent: (leader: Leader) => void elected.push(leader) });
  const members = new Map(Object.keys(peers).map((id) => [id, start(id)]));
  const clients = start();
  const progress = (): Promise<Progress> => clients.call('progress') as Promise<Progress>;
  /** Waits until every subscriber has seen a sale that is made from now on, three times in a row. */
  const followSales = async (): Promise<void> => {
    for (let round = 0; round < 3; round++) {
      const { acknowledged } = await progress();
      await expect.poll(async () => Math.min(...(await progress()).seen), polling).toBeGreaterThan(acknowledged + 10);
    }
  };
  try {
    await Promise.all([...members.values()].map(({ ready }) => ready()));
    await clients.call('startSales');
    await expect.poll(() => elected, polling).not.toEqual([]);
    const atStart = elected.length;
    await clients.call('subscribe', audience);
    await followSales();

    const atKill = elected.length;
    await members.get(elected.at(-1)!.id)!.kill('SIGKILL');
    await followSales();

    const sold = await clients.call('stopSales');
    await expect.poll(async () => (await progress()).seen, polling).toEqual(Array.from({ length: 1000 }, () => sold));
    return { before: elected.slice(atStart, atKill), after: elected.slice(atKill), ...(await progress()) };
  } finally {
    await Promise.all([clients, ...members.values()].map(({ kill }) => kill()));
  }
}

test(
  'killing the leader under 1,000 remote subscriptions elects one leader, and every subscriber gets the latest result',
  { timeout: 600_000 },
  async () => {
    const { after, before, problems } = await failOver();
    expect(problems).toEqual([]);
    expect(before).toEqual([]);
    // Terms are not counted, because a split vote between the two survivors is possible under any load.
    expect(after).toHaveLength(1);
  },
);
