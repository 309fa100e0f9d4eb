import type { Transport } from '@raft/core';

/**
 * Makes `node.stop()` look like a crash to the other members, by losing the message with which a stopping leader names
 * its successor. A test that also transfers leadership must pass `isStopped`. Changes and returns `transport`.
 */
export function stoppingLikeCrash<T extends Transport>(transport: T, isStopped: () => boolean = () => true): T {
  const send = transport.send.bind(transport);
  transport.send = (group, messages) => {
    const kept = messages.filter(({ type }) => type !== 'timeoutNow' || !isStopped());
    if (kept.length > 0) send(group, kept);
  };
  return transport;
}
