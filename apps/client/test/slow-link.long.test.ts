import { tmpdir } from 'node:os';
import type { Call } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { describe, it } from 'vitest';
import type { TestContext } from 'vitest';
import { startLink } from '../../../tests/support/link.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { runClient } from '../src/cli.js';

/** Takes 6.4 s to transfer over the link, which is longer than the default timeout. */
const value = 'v'.repeat(800_000);

function onCall(call: Call): void {
  const { get, set, openSession } = kvV1.Request.decode(call.payload);
  const respond = (response: kvV1.Response.$Properties): void => call.respond(kvV1.Response.encode(response).finish());
  if (get) respond({ get: { found: true, value: Buffer.from(value), revision: 1 } });
  else if (openSession) respond({ openSession: { id: 1 } });
  else if (!set) call.fail('not served');
  else if (Buffer.from(set.key ?? []).toString() !== 'unanswered') respond({ set: { revision: 1 } });
}

describe.concurrent.each([
  ['tcp', tcpTransport],
  ['grpc', grpcTransport],
] as const)('a large value on a slow link over %s', (transport, makeTransport) => {
  async function client({ onTestFinished }: TestContext, args: string[], bitsPerSecond = 1_000_000) {
    const listen = `127.0.0.1:${await freeBasePort()}`;
    const server = makeTransport({ nodeId: '1', clusterId: 'raft', listen, onCall });
    await server.start();
    const link = await startLink({ target: listen, roundTripMs: 20, bitsPerSecond });
    onTestFinished(async () => {
      await link.close();
      await server.close();
    });
    const outcome = { code: -1, stdout: '', stderr: '' };
    outcome.code = await runClient([...args, '--peers', link.address, '--transport', transport], {
      env: {},
      directory: tmpdir(),
      stdout: (output) => void (outcome.stdout += Buffer.from(output).toString()),
      stderr: (line) => void (outcome.stderr += line.replaceAll(link.address, 'ADDRESS')),
    });
    return outcome;
  }

  it('is read and written without --timeout', async (context) => {
    const [get, set] = await Promise.all([client(context, ['get', 'k']), client(context, ['set', 'k', value])]);
    context.expect([get.code, get.stderr, get.stdout.length]).toEqual([0, '', value.length + 1]);
    context.expect(set).toEqual({ code: 0, stdout: 'ok\n', stderr: '' });
  });

  it('times out with --timeout, and reports an ongoing transfer unless only pings were exchanged', async (context) => {
    const [get, set, arrived] = await Promise.all([
      client(context, ['get', 'k', '--timeout', '7000'], 400_000),
      client(context, ['set', 'k', value, '--timeout', '7000'], 400_000),
      client(context, ['set', 'unanswered', value, '--timeout', '7000'], Infinity),
    ]);
    const reason =
      'raft-client: timed out after 7000 ms: timed out while still transferring data to or from ADDRESS: increase --timeout';
    context.expect([get.code, get.stderr]).toEqual([1, `${reason}\n`]);
    context.expect([set.code, set.stderr]).toEqual([3, context.expect.stringContaining(reason)]);
    context.expect([arrived.code, arrived.stderr]).toEqual([3, context.expect.stringContaining('did not respond')]);
  });
});
