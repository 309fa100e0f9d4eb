import type { Caller, Channel, Connector, ConnectOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { type KvGrant, kvService, kvUnaryService } from '../src/index.js';
import { protoRequest, serializedRequest } from '../../service/src/wire/request.js';
import { ask, FakeNode } from './support/node.js';
import { routes } from './support/wire.js';

const needed: Readonly<Record<string, readonly string[]>> = {
  read: [
    'get',
    'list',
    'watch',
    'status',
    'members',
    'previewMembers',
    'getMany',
    'listLeases',
    'listLocks',
    'waitForLock',
  ],
  write: [
    'set',
    'delete',
    'compareAndSet',
    'openSession',
    'keepSession',
    'closeSession',
    'transaction',
    'grantLease',
    'grantPermit',
    'setTtl',
    'renewLeases',
    'revokeLease',
  ],
  admin: ['changeMembers', 'transferLeadership', 'snapshot', 'configure', 'check', 'backup'],
};
const roles = ['read', 'write', 'admin'] as const;
const purposes = ['reading', 'writing', 'administering the cluster'];
const types = Object.keys(routes);

const grants = new Map<string, { name: string; role: KvGrant['role'] }>(
  roles.map((role) => [`secret-${role}`, { name: role, role }]),
);
const tokens = (token: string): KvGrant | undefined => grants.get(token);

interface Client extends Caller {
  readonly log: string[];
}

function client(token: string | undefined, nodeId?: string): Client {
  const log: string[] = [];
  return { token, nodeId, log, logRejection: (reason) => void log.push(reason) };
}

const isRejection = (code: string | undefined): boolean =>
  code === 'RAFT_UNAUTHENTICATED' || code === 'RAFT_PERMISSION_DENIED';

/** Sends a request both pipelined and as a unary call, and returns the authorization error code of each, if any. */
async function rejections(type: string, caller: Client): Promise<(string | undefined)[]> {
  const pipelined = ask(
    kvService(new FakeNode(), { tokens }),
    serializedRequest(routes[type]!.tag, new Uint8Array(0), 1),
    caller,
  );
  const { methods } = kvUnaryService(new FakeNode(), { tokens });
  const name = type[0]!.toUpperCase() + type.slice(1);
  const unary = methods[name]!(new Uint8Array(0), undefined, caller).then(
    () => undefined,
    (error: { code?: string }) => error.code,
  );
  const soon = new Promise<undefined>((resolve) => void setImmediate(() => resolve(undefined)));
  return [pipelined.response?.error?.code, await Promise.race([unary, soon])].map((code) =>
    isRejection(code ?? undefined) ? (code ?? undefined) : undefined,
  );
}

describe('with tokens', () => {
  it.each(types)('%s requires its role and is rejected with a lower one', async (type) => {
    const role = roles.findIndex((one) => needed[one]?.includes(type));
    expect(role).toBeGreaterThanOrEqual(0);
    for (const [at, given] of roles.entries()) {
      const caller = client(`secret-${given}`);
      const expected = at < role ? 'RAFT_PERMISSION_DENIED' : undefined;
      expect([given, await rejections(type, caller)]).toEqual([given, [expected, expected]]);
      const reason = `the token "${given}" has the ${given} role, but ${purposes[role]} requires the ${roles[role]} role; use another token`;
      expect(caller.log).toEqual(at < role ? [reason, reason] : []);
    }
    for (const token of [undefined, 'guessed']) {
      const caller = client(token);
      expect(await rejections(type, caller)).toEqual(['RAFT_UNAUTHENTICATED', 'RAFT_UNAUTHENTICATED']);
      expect(caller.log.join()).not.toContain('guessed');
    }
  });

  it('a pending watch fails if its token is revoked', async () => {
    const node = new FakeNode();
    const changes: (() => void)[] = [];
    const answer = { type: 'changes', changes: [], next: 1, more: false } as const;
    node.onRead = () => new Promise((resolve) => void changes.push(() => resolve(answer)));
    const grant = grants.get('secret-read')!;
    const watch = protoRequest({ watch: {} })({ timeoutMs: 1000 });
    const pipelined = ask(kvService(node, { tokens }), watch, client('secret-read'));
    const unary = kvUnaryService(node, { tokens }).methods['Watch']!(
      new Uint8Array(0),
      undefined,
      client('secret-read'),
    );
    grant.role = undefined;
    for (const change of changes) change();
    await expect(unary).rejects.toMatchObject({ code: 'RAFT_UNAUTHENTICATED' });
    grant.role = 'read';
    expect([changes.length, pipelined.response?.error?.code]).toEqual([2, 'RAFT_UNAUTHENTICATED']);
  });

  it('a peer without a token can read the status, but nothing else', async () => {
    for (const type of types) {
      const [code] = await rejections(type, client(undefined, '2'));
      expect([type, code]).toEqual([type, type === 'status' ? undefined : 'RAFT_UNAUTHENTICATED']);
    }
  });

  it("a follower forwards the client's token to the leader in a unary call", async () => {
    const asked: (ConnectOptions | undefined)[] = [];
    const channel: Channel = {
      closed: false,
      request: async () => kvV1.Response.encode({ members: {} }).finish(),
      close() {},
    };
    const connector: Connector = { connect: (_, options) => (asked.push(options), channel) };
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2' };
    await kvUnaryService(node, { tokens, connector }).methods['Members']!(
      new Uint8Array(0),
      undefined,
      client('secret-admin'),
    );
    expect(asked).toEqual([{ token: 'secret-admin' }]);
  });
});
