import { defaultMaxWatches } from '@raft/kv/internal';
import type { EtcdContext } from '../context.js';
import { type Method, method } from '../method.js';
import { schema } from '../wire/schema.js';
import { WatchHub } from './hub.js';
import { WatchStream } from './stream.js';

export function watchMethods(context: EtcdContext): Method[] {
  const hub = new WatchHub(context.node, context.options.maxWatches ?? defaultMaxWatches);
  return [
    method({
      name: 'Watch/Watch',
      paths: ['watch'],
      role: 'read',
      request: schema.WatchRequest,
      response: schema.WatchResponse,
      open: (stream) => new WatchStream(context, hub, stream),
    }),
  ];
}
