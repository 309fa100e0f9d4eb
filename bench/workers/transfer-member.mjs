// One process of the transfers benchmark. Every member except `joiner` starts its own cluster.
import { serve } from '../../scripts/child.mjs';
import { importFrom, waitFor } from '../harness/processes.mjs';

/** @type {Record<'checkout' | 'transport' | 'id' | 'listen' | 'advertise', string>} */
const { checkout, transport, id, listen, advertise } = JSON.parse(process.argv[2]);
const [{ startNode }, kv, { memoryStorage }, network] = await Promise.all(
  ['core', 'kv', 'storage-memory', `transport-${transport}`].map((name) => importFrom(`@raft/${name}`, checkout)),
);
const patient = { timeoutMs: 60_000 };

const node = await startNode({
  id,
  listen,
  bootstrap: id === 'joiner' ? undefined : { [id]: advertise },
  transport: (/** @type {object} */ options) => network[`${transport}Transport`]({ ...options, advertise }),
  storage: memoryStorage(),
  stateMachine: new kv.KvStateMachine(),
  service: kv.kvService,
  retainedEntries: 0,
  logger() {},
});

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {{ keys: number, valueBytes: number }} options */
  async fill({ keys, valueBytes }) {
    const value = Buffer.alloc(valueBytes, 'x');
    let next = 0;
    const write = async () => {
      while (next < keys) await node.propose(kv.encodeSet(`key-${next++}`, value), patient);
    };
    await Promise.all(Array.from({ length: Math.min(1000, 2 ** 23 / valueBytes) }, write));
    await node.snapshot(patient);
  },
  /** @param {Record<string, string>} addresses */
  async addLearner(addresses) {
    const { appliedIndex } = node.status();
    await node.changeMembership({ learners: Object.keys(addresses), addresses }, patient);
    return appliedIndex;
  },
  /** @param {number} index */
  reach: (index) => waitFor('the snapshot', async () => node.status().appliedIndex >= index),
  /** @param {string} address */
  async download(address) {
    const client = new kv.KvClient({ peers: [address], connector: network[`${transport}Connector`]() });
    let bytes = 0;
    for await (const chunk of client.backup()) bytes += chunk.length;
    client.close();
    const mib = bytes / 2 ** 20;
    if (mib < 60 || mib > 62) throw new Error(`expected a backup of 60 MiB, got ${mib} MiB`);
  },
};

serve(commands);
