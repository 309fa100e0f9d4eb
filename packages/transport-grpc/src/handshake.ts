import { Metadata } from '@grpc/grpc-js';
import { InvalidArgumentError } from '@raft/core';
import {
  DecodeError,
  decodeHello,
  decodeHelloReply,
  encodeHello,
  encodeHelloReply,
  PROTOCOL_VERSION,
} from '@raft/proto';
import type { Hello, HelloReply } from '@raft/proto';
import { authorization, bearerToken } from '@raft/net/internal';
import type { VersionedHello } from '@raft/net/internal';
import { asBuffer } from './bytes.js';

/** Keys of binary metadata in a stream's request and answer. They are part of the protocol: see raft.proto. */
const helloKey = 'raft-hello-bin';
const replyKey = 'raft-hello-reply-bin';
/** `Bearer` and the client's token, as any gRPC client can send it. */
const tokenKey = 'authorization';

/** Throws {@link InvalidArgumentError} for a token that cannot be sent. */
export function helloMetadata({ token, ...hello }: Hello): Metadata {
  const metadata = new Metadata();
  if (token !== undefined) {
    const value = authorization(token);
    if (value === undefined) throw new InvalidArgumentError('the token has characters that no token has, or too many');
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

/** Returns the Hello of a stream, with its token. Generic gRPC tools send none and count as clients. Throws `DecodeError`. */
export function helloFrom(metadata: Metadata, kind: Hello['kind']): VersionedHello {
  const [bytes] = metadata.get(helloKey);
  const token = tokenFrom(metadata);
  if (bytes instanceof Buffer) return { ...decodeHello(bytes), token };
  if (kind === 'peer') throw new DecodeError('a peer has to say who it is');
  return { version: PROTOCOL_VERSION, kind, clusterId: '', nodeId: '', targetId: '', address: '', token };
}

/** Returns the token that a client has sent, if any. */
export function tokenFrom(metadata: Metadata): string | undefined {
  return bearerToken(metadata.get(tokenKey)[0]);
}

/** Returns the reply in an answer's metadata, or undefined if it has none. Throws `DecodeError`. */
export function replyFrom(metadata: Metadata): HelloReply | undefined {
  const [bytes] = metadata.get(replyKey);
  return bytes instanceof Buffer ? decodeHelloReply(bytes) : undefined;
}
