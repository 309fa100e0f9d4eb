import type { Codec, LogIndex, ReadLevel, StateMachine } from '@raft/core';
import { withTraits } from '@raft/core/internal';
import type { StateMachineClientOptions } from '@raft/service';
import type { Release } from '../versions/reminders.js';

interface KeyList extends StateMachine<string, LogIndex, undefined, string[]> {
  query(): string[];
}

/** The application's own state machine in one instance. */
export interface HostedApp {
  readonly machine: StateMachine<unknown>;
  readonly release?: Release;
  /** Whether its node must refuse to start. */
  readonly isFaulty?: boolean;
  /** The keys that it has applied. */
  keys(): string[];
}

export interface AppClient extends AsyncDisposable {
  propose(key: string): Promise<LogIndex>;
  read(query: undefined, limits: { timeoutMs: number; level?: ReadLevel }): Promise<string[]>;
}

export type AppConnectOptions = Omit<StateMachineClientOptions<KeyList>, 'stateMachine'>;

/** An application's asynchronous state machine. A command appends a key to a list, and returns its log index. */
export function appMachine(canSnapshot: () => boolean = () => true): KeyList {
  let keys: string[] = [];
  const machine: KeyList = {
    codec: json(),
    resultCodec: json(),
    answerCodec: json(),
    hasIsolatedSnapshots: true,
    async apply(entries) {
      keys.push(...entries.map(({ command }) => command));
      return entries.map(({ index }) => index);
    },
    query: () => [...keys],
    async *snapshot() {
      if (keys.length > 0 && !canSnapshot()) throw new Error('the state cannot be serialized');
      yield json().encode(keys);
    },
    async restore(chunks) {
      const parts: Uint8Array[] = [];
      for await (const chunk of chunks) parts.push(chunk);
      keys = json<string[]>().decode(Buffer.concat(parts));
    },
  };
  return withTraits(machine, { identity: machine, limitedDigest: () => machine });
}

function json<Value>(): Codec<Value> {
  return {
    encode: (value) => Buffer.from(JSON.stringify(value)),
    decode: (bytes) => JSON.parse(Buffer.from(bytes).toString()) as Value,
  };
}
