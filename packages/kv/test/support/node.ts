import { FakeNode as GenericNode } from '../../../service/test/fakes/node.js';
import type { KvNode } from '../../src/index.js';
import type { KvAnswer, KvQuery, KvResult, StoreResult } from '../../src/types.js';

export { ask, type Asked, requestOf, settled } from '../../../service/test/fakes/node.js';

/** A fake node with the types of the key-value store. */
export class FakeNode extends GenericNode<KvResult, KvQuery, KvAnswer> implements KvNode {
  declare onPropose: () => Promise<StoreResult>;
}
