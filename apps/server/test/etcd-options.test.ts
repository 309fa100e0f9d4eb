import { expect, it } from 'vitest';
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
