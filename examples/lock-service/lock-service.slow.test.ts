import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';
import type { Lock } from './locks.ts';

const leaseMs = 2000;

test(
  'two clients never hold one lock with the same or an older token, while each process is killed',
  { timeout: 300_000 },
  async () => {
    const { port, start } = await prepareExample('lock-service/server.ts');
    const nodes = new Map(['1', '2', '3'].map((id) => [id, start(id)]));
    // A new cluster begins once all its nodes are there.
    await Promise.any([...nodes.values()].map((node) => node.says(/^leader in term/m, 60_000)));

    /** Asks any of the servers until one says yes. */
    async function persist(method: string, query: string): Promise<{ lock: Lock; askedAt: number } | undefined> {
      while (!done) {
        const askedAt = performance.now();
        const server = `http://127.0.0.1:${port + 101 + Math.floor(Math.random() * 3)}`;
        // A connection to a process that is killed as it opens may hang forever.
        const answer = await fetch(`${server}/door?${query}`, { method, signal: AbortSignal.timeout(6000) })
          .then(async (response) => ({ status: response.status, body: await response.json() }))
          .catch(() => undefined);
        if (answer?.status === 200) return { lock: answer.body as Lock, askedAt };
        await sleep(5);
      }
      return undefined;
    }

    const grants: { owner: string; token: number }[] = [];
    let holder: { owner: string; until: number } | undefined;
    let crash = false;
    let done = false;

    async function client(name: string): Promise<void> {
      for (let turn = 1; !done; turn++) {
        const owner = `${name} ${turn}`;
        const granted = await persist('POST', `owner=${owner}&ms=${leaseMs}`);
        // The lease counts from the request: the servers begin it later.
        const until = (granted?.askedAt ?? 0) + leaseMs;
        if (granted === undefined || performance.now() >= until) continue;
        const other = holder !== undefined && performance.now() < holder.until ? holder.owner : 'nobody';
        expect(other, `holds the lock that ${owner} got`).toBe('nobody');
        holder = { owner, until };
        const { token } = granted.lock;
        expect(token).toBeGreaterThan(grants.at(-1)?.token ?? 0);
        grants.push({ owner, token });
        await sleep(2);
        // A client that crashes releases nothing: its lease has to end.
        if (crash) crash = false;
        else {
          holder = undefined;
          await persist('DELETE', `token=${token}`);
        }
      }
    }

    async function killEach(): Promise<void> {
      for (const [id, node] of nodes) {
        node.kill('SIGKILL');
        await node.ended;
        crash = id === '1';
        const before = grants.length;
        // The lock is not fair, and a request to the killed process may hang: one client can have many turns in a row.
        const turns = (name: string) => grants.slice(before).filter(({ owner }) => owner.startsWith(name)).length;
        await expect.poll(() => Math.min(turns('ann'), turns('bob')), { timeout: 60_000 }).toBeGreaterThanOrEqual(2);
        if (id !== '3') await start(id).says(/is ready/, 60_000);
      }
    }

    await Promise.all([client('ann'), client('bob'), killEach().finally(() => (done = true))]);
  },
);
