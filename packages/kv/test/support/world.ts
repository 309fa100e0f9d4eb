import { type World as GenericWorld, worldsOf } from '../../../service/test/fakes/world.js';
import { KvClient, type KvClientOptions } from '../../src/index.js';
import { encodeError } from '../../src/wire/response.js';

export type World = GenericWorld<KvClient>;

/** Creates a client for the fake servers a, b and c, with minimal backoff and no background requests. */
export const world: (options?: Partial<KvClientOptions>) => World = worldsOf(
  (options) => new KvClient(options),
  encodeError,
);
