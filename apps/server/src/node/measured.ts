import type { Storage, Transport } from '@raft/core';
import { delegate } from './delegate.js';
import type { Metrics } from './metrics.js';

interface Parts {
  readonly storage: Storage;
  readonly transport: Transport;
}

/** Shows the writes and messages of a node to its metrics, once there are some. */
export function measured({ storage, transport }: Parts, metrics: () => Metrics | undefined): Parts {
  return {
    storage: delegate(storage, {
      append(batch) {
        const end = metrics()?.startAppend();
        const written = storage.append(batch);
        if (end !== undefined) written.then(end, end);
        return written;
      },
    }),
    transport: delegate(transport, {
      send(group, messages) {
        metrics()?.roundTrips.sent(messages, performance.now());
        transport.send(group, messages);
      },
      attach(group, receiver) {
        const receive: typeof receiver.receive = (messages) => {
          metrics()?.roundTrips.received(messages, performance.now());
          receiver.receive(messages);
        };
        transport.attach(group, delegate(receiver, { receive }));
      },
    }),
  };
}
