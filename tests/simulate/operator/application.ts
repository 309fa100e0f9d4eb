import type { Membership } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { Server } from './cluster/server.js';
import { RECOVERY_MS } from './cluster/world.js';
import type { World } from './cluster/world.js';

const WRITE_TIMEOUT_MS = 5000;

/** The application that uses the cluster. It writes unique numbers, and remembers which were acknowledged. */
export class Application {
  readonly acknowledged: number[] = [];
  readonly #world: World;
  #written = 0;
  #isIdle = false;

  constructor(world: World) {
    this.#world = world;
  }

  /** Writes until the run ends, mostly through the leader. These writes may fail, because servers stop at any time. */
  async keepWriting(gapMs: number, rng: Rng): Promise<never> {
    const world = this.#world;
    for (;;) {
      await world.sleep(gapMs);
      const server = (rng.chance(0.9) ? world.leader : undefined) ?? rng.pick([...world.servers.values()]);
      if (server.isUp && !this.#isIdle) this.#write(server).catch((error: unknown) => world.violated(error));
    }
  }

  /** Waits without writing, because minutes of failing writes would only cost CPU time. */
  async idle(ms: number): Promise<void> {
    this.#isIdle = true;
    await this.#world.sleep(ms);
    this.#isIdle = false;
  }

  /** Fails the run unless a write succeeds in time. Returns the membership, once no change is half done. */
  async expectWrite(after: string): Promise<Membership> {
    const world = this.#world;
    for (const deadline = world.agenda.now + RECOVERY_MS; ; await world.sleep(200)) {
      must(world.agenda.now < deadline, () => `no write succeeded for ${RECOVERY_MS} ms after ${after}`);
      const { leader } = world;
      if (leader === undefined || !(await this.#write(leader))) continue;
      const { status } = leader;
      if (status?.role !== 'leader') continue;
      const { membership, commitIndex } = status;
      if (membership.outgoing.length === 0 && membership.index <= commitIndex) return membership;
    }
  }

  /** Fails the run unless a linearizable read on the server returns every write that was acknowledged before it. */
  async expectAllWrites(server: Server): Promise<void> {
    const code = await this.expectNoLostWrites(server, RECOVERY_MS);
    must(code === 'ok', () => `a read on node ${server.id} failed with ${code}`);
  }

  /** Like {@link expectAllWrites}, but the read may fail. Returns its result code. */
  async expectNoLostWrites(server: Server, timeoutMs = WRITE_TIMEOUT_MS): Promise<string> {
    const expected = [...this.acknowledged];
    const outcome = await server.call((node) => node.read(undefined, { timeoutMs }));
    if (outcome.code !== 'ok') return outcome.code;
    const stored = new Set(outcome.value);
    const lost = expected.filter((number) => !stored.has(number));
    must(lost.length === 0, () => `node ${server.id} lacks the acknowledged writes ${lost.join()}`, 'durability');
    return outcome.code;
  }

  async #write(server: Server): Promise<boolean> {
    const number = ++this.#written;
    const { code } = await server.call((node) => node.propose(number, { timeoutMs: WRITE_TIMEOUT_MS }));
    if (code === 'ok') this.acknowledged.push(number);
    return code === 'ok';
  }
}
