import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { decodeHello, encodeHello } from '@raft/proto';
import type { Hello } from '@raft/proto';
import { ClusterSecret } from '../src/security/cluster-secret.js';
import { acceptingReply, validateReply } from '../src/security/handshake.js';

const secret = new ClusterSecret({ tokens: ['a long random text'] });
const hello: Hello = { kind: 'peer', clusterId: 'c', nodeId: '2', targetId: '1', address: 'h:2' };
const unproven = 'its cluster token is another one than here';

describe('the proof of a cluster token', () => {
  test('holds after the way over the wire, and for what it was made', () => {
    const received = decodeHello(encodeHello(secret.prove(hello)));
    expect(secret.validate(received)).toBeUndefined();
    // The second connection of a peer has the same.
    expect(secret.validate({ ...received, bulk: true })).toBeUndefined();
    const changes: Partial<Hello>[] = [
      ...[{ kind: 'client' as const }, { clusterId: 'd' }, { nodeId: '3' }, { targetId: '3' }],
      ...[{ address: 'h:3' }, { foundAt: 'h:3' }, { nonce: new Uint8Array(16) }, { proof: new Uint8Array(32) }],
    ];
    for (const change of changes)
      expect([change, secret.validate({ ...received, ...change })]).toEqual([change, unproven]);
  });

  test('is given by the other side too, anew each time', () => {
    const self = { clusterId: 'c', nodeId: '1', secret };
    const [first, second] = [secret.prove(hello), secret.prove(hello)];
    expect(validateReply(first, acceptingReply(self, first))).toBeUndefined();
    expect(validateReply(second, acceptingReply(self, first))).toMatch(/^it does not know the token of this cluster/);
    expect(validateReply(first, acceptingReply({ ...self, secret: undefined }, first))).toMatch(/^it does not know/);
  });

  test('shows the token nowhere', () => {
    const shown = inspect([secret, secret.prove(hello)], { depth: 9, showHidden: true }) + JSON.stringify(secret);
    expect(shown).not.toContain('random');
  });
});
