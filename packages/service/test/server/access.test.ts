import type { Caller, Channel, Connector, ConnectOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { connect, type Grant, nodeService } from '../../src/index.js';
import { protoRequest } from '../../src/wire/request.js';
import { ask, BytesNode, proposal, requestOf } from '../fakes/node.js';

const needed: Readonly<Record<string, readonly string[]>> = {
  read: ['read', 'status', 'members', 'previewMembers'],
  write: ['propose', 'batch', 'openSession', 'keepSession', 'closeSession'],
  admin: ['changeMembers', 'transferLeadership', 'snapshot', 'configure', 'check'],
};
const types = Object.values(needed).flat();
const roles = ['read', 'write', 'admin'] as const;
const purposes = ['reading', 'writing', 'administering the cluster'];

const grants = new Map<string, { name: string; role: Grant['role'] }>(
  roles.map((role) => [`secret-${role}`, { name: role, role }]),
);
const tokens = (token: string): Grant | undefined => grants.get(token);

interface Client extends Caller {
  readonly log: string[];
}

function client(token: string | undefined, nodeId?: string): Client {
  const log: string[] = [];
  return { token, nodeId, log, logRejection: (reason) => void log.push(reason) };
}

/** Sends a request, and returns the code of its authorization error, if any. */
function rejection(type: string, caller: Client): string | undefined {
  const request = protoRequest({ [type]: {} })({ timeoutMs: 1 });
  const code = ask(nodeService(new BytesNode(), { tokens }), request, caller).response?.error?.code;
  return code === 'RAFT_UNAUTHENTICATED' || code === 'RAFT_PERMISSION_DENIED' ? code : undefined;
}

describe('with tokens', () => {
  it.each(types)('%s requires its role and is rejected with a lower one', (type) => {
    const role = roles.findIndex((one) => needed[one]?.includes(type));
    expect(role).toBeGreaterThanOrEqual(0);
    for (const [at, given] of roles.entries()) {
      const caller = client(`secret-${given}`);
      const expected = at < role ? 'RAFT_PERMISSION_DENIED' : undefined;
      expect([given, rejection(type, caller)]).toEqual([given, expected]);
      const reason = `the token "${given}" has the ${given} role, but ${purposes[role]} requires the ${roles[role]} role; use another token`;
      expect(caller.log).toEqual(at < role ? [reason] : []);
    }
    for (const token of [undefined, 'guessed']) {
      const caller = client(token);
      expect(rejection(type, caller)).toBe('RAFT_UNAUTHENTICATED');
      expect(caller.log.join()).not.toContain('guessed');
    }
  });

  it('role changes apply to clients that are already connected', () => {
    const service = nodeService(new BytesNode(), { tokens });
    const caller = client('secret-read');
    const grant = grants.get('secret-read')!;
    const code = (): string | null | undefined => ask(service, requestOf(proposal('c')), caller).response?.error?.code;
    expect(code()).toBe('RAFT_PERMISSION_DENIED');
    grant.role = 'write';
    expect(code()).toBeUndefined();
    grant.role = undefined;
    expect(code()).toBe('RAFT_UNAUTHENTICATED');
    grant.role = 'read';
  });

  it('a peer without a token can read the status, but nothing else', () => {
    for (const type of types) {
      const code = rejection(type, client(undefined, '2'));
      expect([type, code]).toEqual([type, type === 'status' ? undefined : 'RAFT_UNAUTHENTICATED']);
    }
  });

  it("a follower forwards the client's token to the leader", () => {
    const asked: (ConnectOptions | undefined)[] = [];
    const channel: Channel = {
      closed: false,
      request: async () => kvV1.Response.encode({ members: {} }).finish(),
      close() {},
    };
    const connector: Connector = { connect: (_, options) => (asked.push(options), channel) };
    const node = new BytesNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2' };
    const request = protoRequest({ members: {} })({ timeoutMs: 1000, forward: true });
    ask(nodeService(node, { tokens, connector }), request, client('secret-read'));
    expect(asked).toEqual([{ token: 'secret-read' }]);
  });
});

it('the client rejects a malformed token without printing it', () => {
  const connector: Connector = { connect: () => expect.unreachable() };
  for (const token of ['', 'two words', 'sécret', 'line\n', 'x'.repeat(1025)]) {
    const make = (): unknown => connect({ stateMachine: {}, peers: ['h:1'], connector, token });
    expect(make).toThrow(/^invalid token: must be 1-1024 printable ASCII characters without spaces$/);
  }
});
