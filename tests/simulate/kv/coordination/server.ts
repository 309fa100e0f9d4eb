import type { Call, CallHandler } from '@raft/core';
import { kvService } from '@raft/kv';
import type { KvNode } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { Violation } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { SimulatedNode } from '../../../../packages/testkit/src/simulator/node/cluster/member.js';
import { bytesOf } from './model.js';
import type { CoordinationScene } from './scene.js';

/** Small enough that a probe can use up the limit, and so reveal a single watch that the server has kept. */
const MAX_WATCHES = 4;

const servers = new WeakMap<SimulatedNode, SimulatedServer>();

/** The real key-value service of one node process. Checks that a watch request stops counting once it has ended. */
export class SimulatedServer {
  readonly #node: SimulatedNode;
  readonly #scene: CoordinationScene;
  readonly #service: CallHandler;
  /** The unfinished watch requests, each with the highest number of them since it arrived. */
  readonly #watches = new Set<{ peak: number }>();

  private constructor(node: SimulatedNode, scene: CoordinationScene) {
    this.#node = node;
    this.#scene = scene;
    this.#service = kvService(node as KvNode, { maxWatches: MAX_WATCHES });
  }

  static of(node: SimulatedNode, scene: CoordinationScene): SimulatedServer {
    return servers.getOrInsertComputed(node, () => new SimulatedServer(node, scene));
  }

  /** Starts a request, and returns a function that cancels it. */
  serve(payload: Uint8Array, isWatch: boolean, respond: (response: Uint8Array) => void): () => void {
    const watch = { peak: 0 };
    if (isWatch) {
      this.#watches.add(watch);
      for (const one of this.#watches) one.peak = Math.max(one.peak, this.#watches.size);
    }
    let isOpen = true;
    const end = (): boolean => {
      const wasOpen = isOpen;
      isOpen = false;
      this.#watches.delete(watch);
      return wasOpen;
    };
    const call: Call = {
      payload,
      respond: (response) => {
        if (!end()) return;
        if (isWatch) this.#checkAdmitted(response, watch.peak);
        respond(response);
      },
      fail: (message) => this.#scene.violated(new Violation(`the service refuses a request: ${message}`)),
      oncancel: undefined,
    };
    this.#service(call);
    return () => void (end() && call.oncancel?.());
  }

  /** Fills the remaining capacity with short watches. The server must accept all of them. */
  probe(): void {
    const watch = { key: bytesOf('probe'), fromRevision: this.#node.status().appliedIndex + 1, waitMs: 1 };
    const payload = kvV1.Request.encode({ timeoutMs: 1000, watch }).finish();
    for (let free = MAX_WATCHES - this.#watches.size; free > 0; free--) this.serve(payload, true, () => {});
  }

  #checkAdmitted(response: Uint8Array, peak: number): void {
    if (peak > MAX_WATCHES || decodeMessage(kvV1.Response, response, 'response').error?.code !== 'RAFT_OVERLOADED')
      return;
    const message = `watch leak: ${this.#node.id} rejects a watch, although it has only ${peak} of ${MAX_WATCHES}`;
    this.#scene.violated(new Violation(message));
  }
}
