import type { Message } from '../../messages.js';

/** Further requests are dropped, as by the network. */
const MAX_MESSAGES = 10_000;

/**
 * Lets the command that a starting node proposed first precede every other call (`NodeInternals.holdCalls`).
 *
 * The node's own commands are queued behind it anyway. Its reads and the requests of learners could overtake it, because
 * a new leader serves them before it can append a command, for example while it replays its log to run a definition.
 */
export class CallHold {
  readonly messages: Message[] = [];

  /** Returns whether the message has to wait. */
  take(message: Message): boolean {
    if (message.type !== 'propose' && message.type !== 'readIndex') return false;
    if (this.messages.length < MAX_MESSAGES) this.messages.push(message);
    return true;
  }
}
