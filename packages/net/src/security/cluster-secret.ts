import { InvalidArgumentError } from '@raft/core';
import { checkOptional } from '@raft/core/internal';
import type { Hello } from '@raft/proto/internal';

/** A secret that only the nodes of a cluster share. */
export interface ClusterToken {
  /** Long random strings. List several during rotation: the first is used to connect, and all are accepted. */
  readonly tokens: readonly string[];
  /** Also accepts peers without a token, so that one can be rolled out node by node. Default false. */
  readonly optional?: boolean;
}

const nonceBytes = 16;

/** Loaded at run time, because a static import would break browser bundles, whose transports use no cluster token. */
const crypto = (globalThis as Partial<typeof globalThis>).process?.getBuiltinModule?.('node:crypto');

/**
 * Proves during the handshake that both sides know the cluster token. The token is never sent: the proof is an
 * HMAC-SHA-256 of the Hello's fields. An eavesdropper can replay a Hello; only TLS prevents that. Without TLS, every
 * Hello also reveals the cluster, node and store ids.
 */
export class ClusterSecret {
  /** Private, so that logging an enclosing object does not reveal the tokens. */
  readonly #tokens: readonly string[];
  readonly #isOptional: boolean;

  /** Throws {@link InvalidArgumentError} without a token. */
  constructor({ tokens, optional = false }: ClusterToken) {
    if (crypto === undefined) throw new InvalidArgumentError('clusterToken is supported only on Node.js');
    const isSet = (token: unknown): boolean => typeof token === 'string' && token !== '';
    if (!Array.isArray(tokens) || tokens.length === 0 || !tokens.every(isSet)) {
      throw new InvalidArgumentError(
        'invalid clusterToken: tokens must contain at least one token, and no token may be empty or undefined',
      );
    }
    checkOptional('clusterToken.optional', optional, 'boolean');
    this.#tokens = tokens;
    this.#isOptional = optional;
  }

  /** Adds this side's proof to the Hello, along with the proof expected from the other side. */
  prove(hello: Hello): Hello {
    const token = this.#tokens[0]!;
    const proven = { ...hello, nonce: crypto!.randomBytes(nonceBytes) };
    const proof = proofOf(token, proven);
    return { ...proven, proof, ...(this.#isOptional ? {} : { expectedProof: replyProofOf(token, proof) }) };
  }

  /** Returns the reason to reject a Hello, or undefined if it passes authentication. */
  validate(hello: Hello): string | undefined {
    if (hello.proof === undefined) {
      return this.#isOptional ? undefined : 'the peer sent no cluster token; start it with the token of this cluster';
    }
    return this.#tokenOf(hello) === undefined ? 'the cluster token does not match' : undefined;
  }

  /** Returns the proof to include in the reply to a valid Hello. */
  answer(hello: Hello): Uint8Array | undefined {
    const token = this.#tokenOf(hello);
    return token === undefined || hello.proof === undefined ? undefined : replyProofOf(token, hello.proof);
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

/** Excludes the fields that differ between a peer's two connections, and any that future versions add. */
function proofOf(
  token: string,
  { kind, clusterId, nodeId, targetId, address, foundAt = '', nonce }: Hello,
): Uint8Array {
  const nonceText = Buffer.from(nonce ?? []).toString('hex');
  const text = JSON.stringify(['hello', kind, clusterId, nodeId, targetId, address, foundAt, nonceText]);
  return crypto!.createHmac('sha256', token).update(text).digest();
}

function replyProofOf(token: string, proof: Uint8Array): Uint8Array {
  return crypto!.createHmac('sha256', token).update('reply').update(proof).digest();
}
