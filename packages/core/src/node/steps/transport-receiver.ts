import type { Raft } from '../../consensus/raft.js';
import { validateMessage } from '../../consensus/message-validation.js';
import type { Logger } from '../../logger.js';
import type { Message } from '../../messages.js';
import type { Receiver } from '../../transport.js';
import type { Address, NodeId } from '../../types.js';
import { validateForwarded } from '../commands/forwarding.js';
import type { StepScheduler } from './step-scheduler.js';

interface ReceiverHost {
  readonly receive: Receiver['receive'];
  /** A connection to or from the peer has closed or opened. */
  readonly linkChanged: (peer: NodeId) => void;
  readonly copyDetected: (address: Address) => void;
  readonly storeId: string;
  readonly commandVersion: number | undefined;
}

/**
 * Creates the transport callbacks for this group. They must be cheap, because an event such as a peer disconnect
 * invokes them for thousands of groups at the same time.
 */
export function transportReceiver(
  raft: Raft,
  steps: StepScheduler,
  { receive, linkChanged, copyDetected, storeId, commandVersion = 0 }: ReceiverHost,
  logger: Logger,
): Receiver {
  return {
    identity: () => ({
      clusterUuid: raft.isSwitchingCluster ? '' : raft.clusterUuid,
      storeId,
      hasLog: raft.lastIndex > 0 && !raft.isSwitchingCluster,
      stores: raft.configuration.stores,
      addresses: raft.configuration.addresses,
      configurationIndex: raft.configurationIndex,
      ...(commandVersion === 0 ? {} : { commandVersion }),
    }),
    copyDetected,
    receive: (messages) => receive(messages.filter((message) => isValid(message, logger))),
    // Most groups only need to record the peer's connection state, which does not require a step.
    peerDown(peer, reconnectMs) {
      if (steps.isScheduled || raft.recordPeerDown(peer)) steps.enqueue((now) => raft.peerDown(peer, now, reconnectMs));
      linkChanged(peer);
    },
    peerUp(peer) {
      if (steps.isScheduled || raft.recordPeerUp(peer)) steps.enqueue((now) => raft.peerUp(peer, now));
      linkChanged(peer);
    },
  };
}

function isValid(message: Message, logger: Logger): boolean {
  const reason = validateMessage(message) ?? validateForwarded(message);
  /**
   * @event malformed_message A peer sent an invalid message. Check that the [versions are
   * compatible](docs/operations/membership.md#upgrade).
   */
  if (reason !== undefined)
    logger('warn', `dropped a malformed message from ${message.from}: ${reason}`, { event: 'malformed_message' });
  return reason === undefined;
}
