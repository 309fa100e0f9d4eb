import { expect, it } from 'vitest';
import { TransportError } from '@raft/core';
import { asUsageError } from '../src/node/compose.js';
import { openHttpServer } from '../src/node/http-server.js';
import { UsageError } from '../src/usage-error.js';

it.each([
  ['EADDRNOTAVAIL', false],
  ['ENOTFOUND', false],
  ['EAI_AGAIN', false],
  ['EMFILE', false],
  ['EACCES', true],
  ['EAFNOSUPPORT', true],
])('treats %s on --listen as a usage error: %s', (code, isUsage) => {
  const cause = Object.assign(new Error(code), { code });
  const error = asUsageError(new TransportError('RAFT_TRANSPORT', code, { cause }), { listen: 'host:1' });
  expect(error).toMatchObject({ message: `--listen: ${code}` });
  expect(error instanceof UsageError).toBe(isUsage);
});

it('does not treat an --http address that the machine does not have yet as a usage error', async () => {
  const opening = openHttpServer('192.0.2.1:7700', () => {});
  await expect(opening).rejects.toThrow(/^--http 192\.0\.2\.1:7700 cannot be bound: .*EADDRNOTAVAIL/);
  await expect(opening).rejects.not.toBeInstanceOf(UsageError);
});
