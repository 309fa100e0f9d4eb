import type { Applied, AttachContext, Codec, CommandVersions, StateMachine } from '@raft/core';
import { joined, traitsOf } from '@raft/core/internal';
import type { Machine } from '../cluster/machine.js';

/** The result of a command, with its log index. */
export interface PlacedResult {
  readonly index: number;
  readonly result: unknown;
}

/** Length of the prefix of each command: a unique number. */
export const TAG_BYTES = 4;
/** Length of the prefix of each stored result: the log index of the command. */
const INDEX_BYTES = 8;

/** The number that tags commands proposed by the state machine itself. Clients number theirs from 1. */
export const MACHINE_TAG = 0;

export function tagged(tag: number, command: Uint8Array): Uint8Array {
  const head = new DataView(new ArrayBuffer(TAG_BYTES));
  head.setUint32(0, tag);
  return joined([new Uint8Array(head.buffer), command]);
}

const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

export const tagOf = (bytes: Uint8Array): number => viewOf(bytes).getUint32(0);

/** Returns the command without its number, as the machine under test expects it. */
export const untagged = (bytes: Uint8Array): Uint8Array => bytes.slice(TAG_BYTES);

export type AnyMachine = StateMachine<unknown, unknown, unknown, unknown>;

export const encodeFor = ({ codec }: AnyMachine, command: unknown): Uint8Array =>
  codec === undefined ? (command as Uint8Array) : codec.encode(command);

/** The node through which the machine under test proposes its own commands. */
export const taggingNode = (node: AttachContext['node'], machine: AnyMachine): AttachContext['node'] => ({
  id: node.id,
  on: node.on.bind(node),
  status: () => node.status(),
  propose: async (command, options) => {
    const placed = await node.propose(tagged(MACHINE_TAG, encodeFor(machine, command)), options);
    return (placed as PlacedResult).result;
  },
});

/** Wraps the machine under test. It strips the number of each command, and adds the log index to each result. */
export class TaggedMachine implements Machine {
  readonly resultCodec?: Codec<unknown>;
  readonly commandVersions?: CommandVersions<Uint8Array>;
  readonly upgraded?: (version: number) => void;
  readonly hasIsolatedReads: boolean;
  readonly hasIsolatedSnapshots: boolean;
  readonly #inner: AnyMachine;

  constructor(inner: AnyMachine) {
    this.#inner = inner;
    this.hasIsolatedReads = inner.hasIsolatedReads === true;
    // This wrapper hides the traits by which a node recognizes the snapshots of a definition.
    this.hasIsolatedSnapshots = inner.hasIsolatedSnapshots === true || traitsOf(inner).hasStableChunks === true;
    const { resultCodec, commandVersions: versions } = inner;
    if (resultCodec !== undefined) this.resultCodec = placedCodec(resultCodec);
    if (versions !== undefined)
      this.commandVersions = { latest: versions.latest, of: (bytes) => versions.of(this.#decode(untagged(bytes))) };
    if (inner.upgraded !== undefined) this.upgraded = inner.upgraded.bind(inner);
  }

  attach({ node, ...rest }: AttachContext): () => void {
    return this.#inner.attach?.({ ...rest, node: taggingNode(node, this.#inner) }) ?? (() => {});
  }

  apply(entries: readonly Applied<Uint8Array>[]): readonly PlacedResult[] | Promise<readonly PlacedResult[]> {
    const placed = (results: readonly unknown[]): PlacedResult[] => {
      if (results.length !== entries.length)
        throw new Error(`apply returned ${results.length} results for ${entries.length} commands`);
      return entries.map(({ index }, position) => ({ index, result: results[position] }));
    };
    const results = this.#inner.apply(
      entries.map(({ index, term, command }) => ({ index, term, command: this.#decode(untagged(command)) })),
    );
    return results instanceof Promise ? results.then(placed) : placed(results);
  }

  query(query: unknown): unknown {
    return this.#inner.query(query);
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return this.#inner.snapshot();
  }

  restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#inner.restore(chunks);
  }

  #decode(bytes: Uint8Array): unknown {
    const { codec } = this.#inner;
    return codec === undefined ? bytes : codec.decode(bytes);
  }
}

export function placedCodec(inner: Codec<unknown>): Codec<unknown> {
  return {
    encode(value) {
      const { index, result } = value as PlacedResult;
      const head = new DataView(new ArrayBuffer(INDEX_BYTES));
      head.setFloat64(0, index);
      return joined([new Uint8Array(head.buffer), inner.encode(result)]);
    },
    decode(bytes): PlacedResult {
      return { index: viewOf(bytes).getFloat64(0), result: inner.decode(bytes.slice(INDEX_BYTES)) };
    },
  };
}
