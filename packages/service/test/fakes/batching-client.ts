import type { CallOptions, LogIndex } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import type { ClientOptions } from '../../src/index.js';
import {
  ClusterClient,
  clusterResponseFrom,
  Dispatcher,
  protoCommand,
  type Protocol,
  protoRequest,
} from '../../src/internal.js';

interface TextAnswer {
  readonly type: 'propose' | 'read';
  readonly text: string;
  readonly index: LogIndex;
}

const textOf = (bytes: Uint8Array | null | undefined): string => Buffer.from(bytes ?? []).toString();

const protocol: Protocol<TextAnswer> = {
  decode(bytes) {
    const response = decodeMessage(kvV1.Response, bytes, 'response');
    const { propose, read } = response;
    if (propose) return { type: 'propose', text: textOf(propose.result), index: propose.index ?? 0 };
    return read ? { type: 'read', text: textOf(read.answer), index: 0 } : clusterResponseFrom(response);
  },
  observe(answer, seen) {
    if (answer.type === 'propose') seen.note(answer.index);
  },
};

export interface CommandOptions extends CallOptions {
  readonly hasSmallResult?: boolean;
  /** A log index from an earlier response, which ties the command to that response's history. */
  readonly dependsOn?: LogIndex;
}

/**
 * A client of `nodeService` whose commands share `batch` requests from the start. The client from `connect` uses
 * `propose_batch`, and only after it has seen small results.
 */
export class BatchingClient extends ClusterClient {
  readonly #dispatcher: Dispatcher<TextAnswer>;

  constructor(options: ClientOptions) {
    const dispatcher = new Dispatcher(options, protocol);
    super(dispatcher);
    this.#dispatcher = dispatcher;
  }

  propose(command: string, options: CommandOptions = {}): Promise<string> {
    const { hasSmallResult = true, dependsOn } = options;
    try {
      return this.#dispatcher.submit(
        {
          ...protoCommand({ propose: { command: Buffer.from(command) } }),
          type: 'propose',
          hasSmallResult,
          history: this.#dispatcher.history.of(dependsOn),
          result: (answer) => (answer as TextAnswer).text,
        },
        options,
      );
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Sends a command that bypasses batching. */
  async proposeDirectly(command: string): Promise<string> {
    const encode = protoRequest({ propose: { command: Buffer.from(command) } });
    return (await this.#dispatcher.call({ type: 'propose', encode, kind: 'command' }, {})).text;
  }

  async read(query: string, options: CallOptions = {}): Promise<string> {
    const encode = protoRequest({ read: { query: Buffer.from(query) } });
    return (await this.#dispatcher.call({ type: 'read', encode, kind: 'read' }, options)).text;
  }
}
