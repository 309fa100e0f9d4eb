import { Metadata } from '@grpc/grpc-js';
import { InvalidArgumentError } from '@raft/core';
import { DecodeError } from '@raft/proto';
import { decodeHello, decodeHelloReply, encodeHello, encodeHelloReply, PROTOCOL_VERSION } from '@raft/proto/internal';
import type { Hello, HelloReply } from '@raft/proto/internal';
import { authorization, bearerToken } from '@raft/net/internal';
import type { VersionedHello } from '@raft/net/internal';
import { asBuffer } from './bytes.js';

/** Binary metadata keys for a stream's request and response. They are part of the protocol: see raft.proto. */
const helloKey = 'raft-hello-bin';
const replyKey = 'raft-hello-reply-bin';
/** Carries `Bearer <token>`, a standard header that any gRPC client can send. */
const tokenKey = 'authorization';

/** Throws {@link InvalidArgumentError} for a token that cannot be sent. */
export function helloMetadata({ token, ...hello }: Hello): Metadata {
  const metadata = new Metadata();
  if (token !== undefined) {
    const value = authorization(token);
    if (value === undefined) throw new InvalidArgumentError('the token is too long or contains invalid characters');
    metadata.set(tokenKey, value);
  }
  metadata.set(helloKey, asBuffer(encodeHello(hello)));
  return metadata;
}

export function replyMetadata(reply: HelloReply): Metadata {
  const metadata = new Metadata();
  metadata.set(replyKey, asBuffer(encodeHelloReply(reply)));
  return metadata;
}

/**
 * Returns a stream's Hello, including its token. Generic gRPC tools send no Hello and are treated as clients. Throws
 * `DecodeError`.
 */
export function helloFrom(metadata: Metadata, kind: Hello['kind']): VersionedHello {
  const [bytes] = metadata.get(helloKey);
  const token = tokenFrom(metadata);
  if (bytes instanceof Buffer) return { ...decodeHello(bytes), token };
  if (kind === 'peer') throw new DecodeError('the peer did not send handshake metadata');
  return { version: PROTOCOL_VERSION, kind, clusterId: '', nodeId: '', targetId: '', address: '', token };
}

/** Returns the token that a client has sent, if any. */
export function tokenFrom(metadata: Metadata): string | undefined {
  return bearerToken(metadata.get(tokenKey)[0]);
}

/** Returns the HelloReply in the response metadata, or undefined if there is none. Throws `DecodeError`. */
export function replyFrom(metadata: Metadata): HelloReply | undefined {
  const [bytes] = metadata.get(replyKey);
  return bytes instanceof Buffer ? decodeHelloReply(bytes) : undefined;
}
