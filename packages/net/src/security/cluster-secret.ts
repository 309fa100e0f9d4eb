import { InvalidArgumentError } from '@raft/core';
import type { Hello } from '@raft/proto';

/** A secret that only the nodes of a cluster share. */
export interface ClusterToken {
  /** A long random text. Several while it is being replaced: the first is used to connect, and all are accepted. */
  readonly tokens: readonly string[];
  /** Accepts peers without a token too, for the time in which the nodes get theirs one by one. Default false. */
  readonly optional?: boolean;
}

const nonceBytes = 16;

/** Not imported, as that would keep the transports of pages, which have no such token, out of their bundles. */
const crypto = (globalThis as Partial<typeof globalThis>).process?.getBuiltinModule?.('node:crypto');

/**
 * Proves in handshakes that both sides know the cluster's token. It never travels: a proof is an HMAC-SHA-256 over what
 * the Hello says. A listener on the network can repeat a Hello, against which only TLS helps.
 */
export class ClusterSecret {
  /** Private, so that no log shows them together with the options around them. */
  readonly #tokens: readonly string[];
  readonly #isOptional: boolean;

  /** Throws {@link InvalidArgumentError} without a token. */
  constructor({ tokens, optional = false }: ClusterToken) {
    if (crypto === undefined) throw new InvalidArgumentError('clusterToken needs Node.js: leave it out');
    if (tokens.length === 0 || tokens.includes(''))
      throw new InvalidArgumentError('clusterToken is empty: give a text');
    this.#tokens = tokens;
    this.#isOptional = optional;
  }

  /** Returns the Hello with its proof, and with the proof that the other side must give. */
  prove(hello: Hello): Hello {
    const token = this.#tokens[0]!;
    const proven = { ...hello, nonce: crypto!.randomBytes(nonceBytes) };
    const proof = proofOf(token, proven);
    return { ...proven, proof, ...(this.#isOptional ? {} : { expectedProof: answerOf(token, proof) }) };
  }

  /** Returns the reason to reject a Hello, or undefined if it is proven. */
  validate(hello: Hello): string | undefined {
    if (hello.proof === undefined) {
      return this.#isOptional ? undefined : 'it has sent no cluster token: start it with the one of this cluster';
    }
    return this.#tokenOf(hello) === undefined ? 'its cluster token is another one than here' : undefined;
  }

  /** Returns the proof for the answer to a valid Hello. */
  answer(hello: Hello): Uint8Array | undefined {
    const token = this.#tokenOf(hello);
    return token === undefined || hello.proof === undefined ? undefined : answerOf(token, hello.proof);
  }

  #tokenOf(hello: Hello): string | undefined {
    const { proof } = hello;
    return proof && this.#tokens.find((token) => isSame(proofOf(token, hello), proof));
  }
}

/** Compares two proofs in constant time. */
export function isSame(expected: Uint8Array, given: Uint8Array | undefined): boolean {
  if (given?.length !== expected.length) return false;
  return expected.reduce((difference, byte, at) => difference | (byte ^ given[at]!), 0) === 0;
}

/** Leaves out what differs between the two connections of a peer, and what later versions may add. */
function proofOf(
  token: string,
  { kind, clusterId, nodeId, targetId, address, foundAt = '', nonce }: Hello,
): Uint8Array {
  const nonceText = Buffer.from(nonce ?? []).toString('hex');
  const text = JSON.stringify(['hello', kind, clusterId, nodeId, targetId, address, foundAt, nonceText]);
  return crypto!.createHmac('sha256', token).update(text).digest();
}

function answerOf(token: string, proof: Uint8Array): Uint8Array {
  return crypto!.createHmac('sha256', token).update('reply').update(proof).digest();
}
