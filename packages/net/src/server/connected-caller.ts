import type { Caller, NodeId } from '@raft/core';
import type { Hello } from '@raft/proto';
import { isToken } from '@raft/proto';
import type { Self } from '../security/handshake.js';
import type { ThrottledLog } from '../log/throttled-log.js';

export interface CallerContext {
  readonly log: ThrottledLog;
  /** `host:port` of the client. */
  readonly remote: string;
  readonly token: string | undefined;
  readonly nodeId?: NodeId | undefined;
}

/** A client of a network transport. Its token is private, so that it does not appear where the object is logged. */
export class ConnectedCaller implements Caller {
  readonly nodeId: NodeId | undefined;
  readonly #context: CallerContext;

  constructor(context: CallerContext) {
    this.#context = context;
    this.nodeId = context.nodeId;
  }

  get token(): string | undefined {
    return this.#context.token;
  }

  logRejection(reason: string): void {
    const { log, remote } = this.#context;
    // A rejected program tries again and again, each time from another port.
    const topic = `refuse a request from ${remote.replace(/:\d+$/, '')}: ${reason}`;
    log(topic, 'seldom', 'warn', `refused a request from ${remote}: ${reason}`);
  }
}

/**
 * Returns the node to which a client says that it belongs, if it proves that as a peer has to. `validatePeer` returns
 * the reason why its certificate does not, if any.
 */
export function provenNode(
  self: Self,
  hello: Hello,
  validatePeer: (nodeId: NodeId) => string | undefined,
): NodeId | undefined {
  const { nodeId } = hello;
  if (nodeId === '' || self.secret?.validate(hello) !== undefined) return undefined;
  return validatePeer(nodeId) === undefined ? nodeId : undefined;
}

const scheme = 'Bearer ';

/** Returns the value of the header `authorization`. Undefined for a text that cannot be sent there. */
export function authorization(token: string): string | undefined {
  return isToken(token) ? scheme + token : undefined;
}

/** Returns the token in a header `authorization`, if there is one. */
export function bearerToken(header: unknown): string | undefined {
  const isBearer = typeof header === 'string' && header.slice(0, scheme.length).toLowerCase() === 'bearer ';
  return isBearer ? header.slice(scheme.length).trim() : undefined;
}
