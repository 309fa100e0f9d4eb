import { type Logger, RaftError, startNode } from '@raft/core';
import { guardLogger } from '@raft/core/internal';
import { connectCluster, joinCluster } from '@raft/embedded';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { pino } from 'pino';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';

type Line = Record<string, unknown>;

/** The adapter from the manual, with pino's default options. `next` resolves with the next line of an event. */
function pinoLogger(): { logger: Logger; next: (event: string) => Promise<Line> } {
  const waiting = new Map<unknown, (line: Line) => void>();
  const write = (text: string): void => {
    const line = JSON.parse(text) as Line;
    waiting.get(line['event'])?.(line);
  };
  const log = pino({}, { write });
  return {
    logger: (level, message, fields) => log[level](fields ?? {}, message),
    next: (event) => new Promise((resolve) => void waiting.set(event, resolve)),
  };
}

function fail(): never {
  throw Object.assign(new Error('outer', { cause: new TypeError('inner') }), { code: 'E_OUTER' });
}

const stack = expect.stringContaining('pino.slow.test.ts') as unknown;
const printed = { message: 'outer', code: 'E_OUTER', stack, cause: { type: 'TypeError', message: 'inner', stack } };

describe('pino prints the message, code, stack and cause of an error', () => {
  it('from joinCluster and connectCluster', async () => {
    const [member, remote] = [pinoLogger(), pinoLogger()];
    const address = `127.0.0.1:${await freeBasePort()}`;
    const directory = temporaryDirectory();
    const cluster = await joinCluster({ id: '1', peers: { 1: address }, directory, logger: member.logger });
    onTestFinished(() => cluster.close());
    const client = await connectCluster({ discover: address, logger: remote.logger });
    onTestFinished(() => client.close());
    const lines = Promise.all([member.next('job_failed'), remote.next('job_failed')]);
    cluster.whileLeader(fail);
    client.kv.whileLeader('job', fail);
    expect(await lines).toMatchObject([{ error: printed }, { error: printed }]);
  });

  it('from a node and a client', async () => {
    const [server, remote] = [pinoLogger(), pinoLogger()];
    const network = memoryNetwork();
    const node = await startNode({
      id: '1',
      bootstrap: { 1: '1' },
      storage: memoryStorage(),
      transport: network.transport({ nodeId: '1', address: '1' }),
      stateMachine: new KvStateMachine(),
      service: (started) => kvService(started),
      logger: server.logger,
    });
    onTestFinished(() => node.stop());
    const client = new KvClient({ peers: ['1'], connector: network.connector(), logger: remote.logger });
    onTestFinished(() => client.close());
    const lines = Promise.all([server.next('callback_failed'), remote.next('job_failed')]);
    node.on('commit', fail);
    client.whileLeader('job', fail);
    expect(await lines).toMatchObject([{ error: printed }, { error: printed }]);
  });
});

describe('a logged error', () => {
  function print(error: unknown): Promise<unknown> {
    const { logger, next } = pinoLogger();
    const line = next('failed');
    guardLogger(guardLogger(logger))('error', 'failed', { event: 'failed', error });
    return line.then((fields) => fields['error']);
  }

  it('is the object that was thrown, and is unchanged afterward', () => {
    const error = new RaftError('RAFT_TIMEOUT', 'late');
    const before = JSON.stringify(error);
    let logged: unknown;
    guardLogger((_level, _message, fields) => void (logged = fields?.['error']))('warn', 'late', { error });
    expect(logged).toBe(error);
    expect(JSON.stringify(error)).toBe(before);
  });

  it('keeps its own properties, and lists the errors of an AggregateError', async () => {
    const error = Object.assign(new AggregateError([new Error('one'), 'two'], 'both'), { port: 1 });
    expect(await print(error)).toMatchObject({ port: 1, errors: [{ message: 'one', stack }, 'two'] });
  });

  it('may refer to itself', async () => {
    const error = new Error('loop');
    Object.assign(error, { cause: error, self: error });
    expect(await print(error)).toEqual({ type: 'Error', message: 'loop', stack, cause: 'loop' });
  });

  it('keeps its own toJSON, also as a cause', async () => {
    const error = Object.assign(new Error('secret'), { toJSON: () => 'redacted' });
    expect(await print(error)).toBe('redacted');
    expect(await print(new Error('outer', { cause: error }))).toMatchObject({ cause: 'redacted' });
  });

  it('may be frozen, or not an Error', async () => {
    expect(await print(Object.freeze(Object.assign(new Error('cold'), { code: 1 })))).toEqual({ code: 1 });
    expect(await print('text')).toBe('text');
  });
});
