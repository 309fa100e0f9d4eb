import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { nodeService } from '../../src/index.js';
import { protoRequest } from '../../src/internal.js';
import { ServiceContext } from '../../src/server/context.js';
import { ask, BytesNode, settled } from '../fakes/node.js';

describe('a status request that awaits a term', () => {
  const awaiting = (awaitTerm: number): Uint8Array => protoRequest({ status: { awaitTerm } })({ timeoutMs: 2000 });

  function setUp() {
    const clock = virtualClock();
    const spy = vi.spyOn(ServiceContext.prototype, 'clock', 'get').mockReturnValue(clock);
    onTestFinished(() => spy.mockRestore());
    const node = new BytesNode();
    async function change(term: number, leaderId: string | undefined): Promise<void> {
      node.currentStatus = { ...node.currentStatus, role: 'follower', term, leaderId };
      for (const { name, listener } of node.listeners) {
        if (name === 'role') (listener as (event: object) => void)(node.currentStatus);
      }
      await settled();
    }
    return { clock, service: nodeService(node), change };
  }

  it('is held until the server knows a leader of that term', async () => {
    const { service, change } = setUp();
    const [current, next, later] = [3, 4, 5].map((term) => ask(service, awaiting(term)));
    await change(4, undefined);
    expect([current!.ends, next!.ends]).toEqual([1, 0]);
    await change(4, '2');
    expect([next!.response?.status?.leaderId, later!.ends]).toEqual(['2', 0]);
  });

  it('gets the current status after half of its timeout, and leaves no timer when it is canceled', async () => {
    const { clock, service } = setUp();
    const [expired, canceled] = [ask(service, awaiting(4)), ask(service, awaiting(4))];
    await settled();
    canceled.oncancel?.();
    expect(clock.timers).toBe(1);
    await clock.advance(1000);
    expect([expired.response?.status?.term, canceled.ends]).toEqual([3, 0]);
  });
});
