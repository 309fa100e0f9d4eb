import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { makeAuthority } from '../../../../tests/support/certificates.js';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { dividedVariants, isLong } from '../../../../tests/support/tier.js';

const all: JoinOptions[] = [{ thread: true }, {}, { shared: true }, { shared: true, thread: true }];

describe.each(dividedVariants(all))('with %j', (mode) => {
  async function start(options: JoinOptions) {
    const [listen, logger] = [`127.0.0.1:${await freeBasePort()}`, vi.fn()];
    const directory = temporaryDirectory();
    const cluster = await joinCluster({ listen, discover: [listen], directory, logger, ...mode, ...options });
    onTestFinished(() => (cluster.kv.close(), cluster.close()));
    const logged = (event: string): string => logger.mock.calls.find((call) => call[2]?.event === event)?.[1] ?? '';
    return { cluster, logged };
  }

  it('warns about a certificate that expires soon, and about an empty zone', async () => {
    const { logged } = await start({ tls: makeAuthority('ours', 365).issue('1', ['127.0.0.1']), zone: '' });
    await expect.poll(() => logged('option_ignored')).toBe('ignoring zone: it is empty');
    expect(logged('tls_expiring')).toMatch(mode.thread ? /^tls.cert .*restart.*thread/ : /^tls.cert .*getters/);
  });

  if (isLong) {
    it('shows the zone in the status', async () => {
      const { cluster } = await start({ zone: 'rack "1"', bootstrapExpect: 1 });
      await cluster.ready({ timeoutMs: 60_000 });
      const { voters } = await cluster.kv.members();
      expect((await cluster.kv.status(voters[0]!)).autopilot?.members).toMatchObject([{ zone: 'rack "1"' }]);
    });
  }
});
