import { expect, it, vi } from 'vitest';
import { resolveOptions } from '../src/options.js';
import { createTransport } from '../src/transport.js';
import { clusterToken } from './support.js';

it.each([
  [{ listen: '0.0.0.0:7001' }, 1],
  [{ listen: '0.0.0.0:7001', clusterToken }, 0],
  [{}, 0],
])('with %j, logs %i warnings about an unprotected port', async (given, warnings) => {
  const logger = vi.fn();
  const options = { id: '1', peers: '1=127.0.0.1:7001', directory: 'unused', logger, ...given };
  // The transport is never started, so it opens no port.
  const context = {
    id: '1',
    listen: '127.0.0.1:7001',
    advertise: () => '127.0.0.1:7001',
    logger,
    onCall() {},
    ...given,
  };
  await createTransport(resolveOptions(options), undefined, { ...context, adaptTls: (tls) => tls }).close();
  expect(logger.mock.calls.filter((call) => call[2]?.event === 'unprotected_port')).toHaveLength(warnings);
});
