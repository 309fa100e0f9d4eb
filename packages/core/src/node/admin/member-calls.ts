import type { Timer } from '../../clock.js';
import type { Raft } from '../../consensus/raft.js';
import type { Message, ReadIndex, ReadIndexResponse } from '../../messages.js';
import type { NodeId } from '../../types.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import { parseFrame } from './frames.js';
import type { AdminRequest, RequestFrame, ResponseFrame } from './frames.js';
import { IncomingCalls } from './incoming-calls.js';
import type { RemoteCaller } from './incoming-calls.js';
import { OutgoingCalls } from './outgoing-calls.js';
import type { CallOutcome, OutgoingOptions } from './outgoing-calls.js';

/** Either side ends a call after this many election timeouts without hearing from the other. */
const SILENT_TIMEOUTS = 4;

export interface MemberCallsHost {
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  /** The message may be addressed to this node itself. */
  send(message: Message): void;
  serve(request: AdminRequest, caller: RemoteCaller): void;
}

/**
 * Administrative calls from one member to another, over any transport. They bypass the Raft core.
 *
 * They travel in an extra field of ReadIndex and its response, because a node closes the connection when it receives a
 * message type that it does not know, but skips an unknown field. If a transport drops that field, the member sees a
 * harmless read, and its plain response tells the caller so.
 *
 * A call takes two round trips. The first fetches a ticket, which shows that the member is alive and understands the
 * call before anything can take effect. The second carries the request, and is retransmitted every heartbeat interval.
 */
export class MemberCalls {
  readonly #host: MemberCallsHost;
  readonly #outgoing: OutgoingCalls;
  readonly #incoming: IncomingCalls;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(host: MemberCallsHost) {
    const { options, raft, serve } = host;
    const { clock, random } = options;
    const startTerm = raft.term;
    const maxMisses = (): number =>
      (SILENT_TIMEOUTS * options.raft.electionTimeoutMs.max) / options.raft.heartbeatIntervalMs;
    this.#host = host;
    this.#outgoing = new OutgoingCalls({
      clock,
      random,
      maxMisses,
      send: (to, id, frame) => this.#send({ type: 'readIndex', lease: false }, to, id, frame),
    });
    this.#incoming = new IncomingCalls({
      maxMisses,
      serve,
      // Include the start term. A leader always restarts in a later term, so the name is unique even with a fixed seed.
      nameProcess: () => `${startTerm}/${random()}`,
      send: (to, id, frame) => this.#send({ type: 'readIndexResponse', index: undefined }, to, id, frame),
    });
  }

  /** Never rejects. The caller must abort the signal at the deadline and when the node stops. */
  call(to: NodeId, request: AdminRequest, options: OutgoingOptions): Promise<CallOutcome> {
    const outcome = this.#outgoing.call(to, request, options);
    this.#scheduleTick();
    return outcome;
  }

  /** Returns false for a message that belongs to the Raft core. */
  receive(message: Message): boolean {
    if (message.type !== 'readIndex' && message.type !== 'readIndexResponse') return false;
    const { from, id, admin } = message;
    if (this.#isMisdirected(message)) return false;
    if (admin === undefined) return message.type === 'readIndexResponse' && this.#outgoing.receive(from, id, undefined);
    const frame = parseFrame(admin);
    if (frame === undefined) {
      this.#host.options.logger('warn', `dropped a malformed message from ${from}: invalid administrative call`, {
        event: 'malformed_message',
      });
    } else if (frame.kind === 'hello' || frame.kind === 'call' || frame.kind === 'cancel') {
      this.#incoming.receive(from, id, frame);
      this.#scheduleTick();
    } else {
      this.#outgoing.receive(from, id, frame);
    }
    return true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Whether the message is for another node or cluster. The Raft core drops these and reports foreign clusters. */
  #isMisdirected({ to, clusterUuid = '' }: Message): boolean {
    const { options, raft } = this.#host;
    return (
      to !== options.raft.id || (clusterUuid !== '' && raft.clusterUuid !== '' && clusterUuid !== raft.clusterUuid)
    );
  }

  #send(
    body: Pick<ReadIndex, 'type' | 'lease'> | Pick<ReadIndexResponse, 'type' | 'index'>,
    to: NodeId,
    id: number,
    frame: RequestFrame | ResponseFrame,
  ): void {
    if (this.#isStopped) return;
    const { options, raft, send } = this.#host;
    const { term, clusterUuid } = raft;
    send({ ...body, from: options.raft.id, to, term, clusterUuid, id, admin: JSON.stringify(frame) });
  }

  #scheduleTick(): void {
    if (this.#isStopped || this.#timer !== undefined || (this.#outgoing.isIdle && this.#incoming.isIdle)) return;
    const { clock, raft } = this.#host.options;
    this.#timer = clock.setTimer(clock.now() + raft.heartbeatIntervalMs, () => {
      this.#timer = undefined;
      this.#outgoing.tick();
      this.#incoming.tick();
      this.#scheduleTick();
    });
  }
}
