import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { isLong, runsGateCases } from '../../../tests/support/tier.js';
import { joinCluster } from '../src/index.js';
import { clusterToken, freePeers, temporaryDirectory } from './support.js';

const program = fileURLToPath(new URL('thread-cases.mjs', import.meta.url));

const gateCases = [
  'keeps a lock through a block of twice its TTL',
  'gives up locks and jobs after maxBlockedMs, knows it before any message, and starts the jobs again',
  'reports a thread that dies as a fatal error, and ends the locks and jobs',
  'forms a cluster with a discover function, TLS and a state machine, and hands it over',
  'closes no file descriptor of the application when it stops',
  'gives the worker the defaults of node:dns and node:net, and the environment',
  'requires tls.DEFAULT_MIN_VERSION and DEFAULT_ECDH_CURVE',
  'offers only the default TLS versions and ciphers',
  'prefers tls.minVersion to a lower tls.DEFAULT_MAX_VERSION',
  'trusts the CAs of tls.setDefaultCACertificates',
];
const longCases = [
  'runs defineObjects with shared',
  'keeps a lock through a block with shared',
  'moves the jobs of a hung leader to another instance with shared',
  'rejects with the error of the member, and its class',
];

describe('thread: true', () => {
  it.each([...(runsGateCases ? gateCases : []), ...(isLong ? longCases : [])])('%s', runCase);

  async function runCase(title: string): Promise<void> {
    const tls = makeAuthority('test CA').issue('node', ['127.0.0.1']);
    const addresses = Object.values(await freePeers(2));
    const fixtures = JSON.stringify({ addresses, directory: await temporaryDirectory(), tls, clusterToken });
    const output = await promisify(execFile)(process.execPath, [program, title, fixtures], { timeout: 45_000 });
    expect(output).toEqual({ stdout: 'closed\n', stderr: '' });
  }

  if (runsGateCases) {
    it.each([
      [{ thread: true, stateMachine: () => ({}) }, "pass that module's URL"],
      [
        {
          thread: true,
          clientTokens: {
            get read() {
              return clusterToken;
            },
          },
        },
        'cannot use clientTokens with thread',
      ],
      [
        { thread: true, stateMachine: new URL('file:///missing.js') },
        'cannot load the stateMachine module file:///missing.js',
      ],
      [{ maxBlockedMs: 1000 }, 'maxBlockedMs requires thread'],
      [{ thread: 'yes' }, 'invalid thread'],
    ])('rejects options that it cannot honor (%#)', async (options, message) => {
      await expect(joinCluster({ ephemeral: true, ...(options as object) })).rejects.toThrow(message);
    });
  }
});
