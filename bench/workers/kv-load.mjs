// Loads a cluster through the KvClient of any built checkout:   node kv-load.mjs OPTIONS-JSON
import { readFileSync } from 'node:fs';
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';
import { steadyWriter } from './steady-writer.mjs';

/**
 * @typedef {object} Options
 * @property {string} transport
 * @property {string} checkout
 * @property {string[]} [tlsFiles] The paths of the CA, the certificate and the key.
 */

/** @typedef {import('@raft/kv').KvClient} Client */

/** @type {Options} */
const { transport, checkout, tlsFiles } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/kv')} */
const { KvClient } = await importFrom('@raft/kv', checkout);
/** @type {typeof import('@raft/transport-tcp').tcpConnector} */
const createConnector = (await importFrom(`@raft/transport-${transport}`, checkout))[`${transport}Connector`];
const [ca, cert, key] = (tlsFiles ?? []).map((file) => readFileSync(file, 'utf8'));
const connectorOptions = tlsFiles === undefined ? {} : { tls: { ca, cert, key } };

/** @type {Record<string, (client: Client, name: string) => Promise<unknown>>} */
const operations = {
  fill: (client, name) => client.set(name, value),
  writes: (client, name) => client.set(name, value),
  reads: (client, name) => client.get(name),
};

/**
 * Opens the session too, because hundreds of clients may need longer for that than the warm-up.
 * @param {string} leader
 */
async function connect(leader) {
  const client = new KvClient({ peers: [leader], connector: createConnector(connectorOptions), timeoutMs: 30_000 });
  await client.set('bench/00000000', value);
  return client;
}

/** The client that callers share, by the leader's address. @type {Record<string, Client>} */
const shared = {};

serve({
  /** @param {import('../harness/cluster.mjs').LoadRequest} request */
  async load({ leader, load }) {
    const clients = load.separateClients
      ? await Promise.all(Array.from({ length: load.callers }, () => connect(leader)))
      : [(shared[leader] ??= await connect(leader))];
    const send = operations[load.operation ?? 'writes'];
    const result = await runClosedLoop(load, (name, caller) => send(clients[caller % clients.length], name));
    if (load.separateClients) await Promise.all(clients.map((client) => client[Symbol.asyncDispose]()));
    return result;
  },
  ...steadyWriter((peers) => {
    const client = new KvClient({ peers, connector: createConnector(connectorOptions) });
    return { write: (name) => client.set(name, value), close: () => client.close() };
  }),
});
