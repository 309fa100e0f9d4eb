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
  await createTransport(options, resolveOptions(options), undefined).close();
  expect(logger.mock.calls.filter((call) => call[2]?.event === 'unprotected_port')).toHaveLength(warnings);
});
