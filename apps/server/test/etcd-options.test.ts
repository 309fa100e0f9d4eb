import { expect, it } from 'vitest';
import { describeEtcdExposure } from '../src/auth/options.js';
import { readFlags } from '../src/flags/flags.js';
import { program, readOptions, type ServerOptions } from '../src/node/options.js';

async function parse(...args: string[]): Promise<ServerOptions> {
  const given = await readFlags(program, ['--id', '1', '--peers', '1=127.0.0.1:7001', ...args], {}, '1.2.3');
  if (typeof given === 'string') throw new Error(`shown: ${given}`);
  return readOptions(given);
}

it.each([
  [['--etcd-listen', 'nowhere'], '--etcd-listen'],
  [['--etcd-listen', '127.0.0.1:0', '--command-version', '1'], 'requires command version 2'],
  [['--etcd-listen', '127.0.0.1:0', '--transport', 'inmemory'], 'cannot be combined with --transport inmemory'],
])('rejects %j', async (args, message) => {
  await expect(parse(...args)).rejects.toThrow(message);
});

it('warns about an open etcd port, even if the main port is on loopback', async () => {
  const options = await parse('--etcd-listen', '0.0.0.0:7201');
  expect(describeEtcdExposure(options, false)).toContain('ANYONE');
  expect(describeEtcdExposure(options, true)).toBeUndefined();
  expect(describeEtcdExposure({ ...options, authTokens: 'tokens' }, false)).toBeUndefined();
  expect(describeEtcdExposure({ ...options, etcdListen: '127.0.0.1:7201' }, false)).toBeUndefined();
});
