import { InvalidArgumentError } from '@raft/core';

/** The default method for pipelined client streams. */
export const defaultCallPath = '/kv.v1.KV/Pipeline';

/** Returns the service of a method such as `/kv.v1.KV/Pipeline`. Throws {@link InvalidArgumentError}. */
export function serviceOf(path: string): string {
  const [, service] = /^\/([\w.]+)\/\w+$/.exec(path) ?? [];
  if (service === undefined) {
    throw new InvalidArgumentError(`invalid method path ${JSON.stringify(path)}: expected /package.Service/Method`);
  }
  return service;
}

/** The method for peer streams. It is part of the protocol: see raft.proto. */
export const peerPath = '/raft.v1.Peer/Stream';
