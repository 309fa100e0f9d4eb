// Loads a cluster through the KvClient of any built checkout, and prints the result:   node kv-load.mjs OPTIONS-JSON
import { readFileSync } from 'node:fs';
import { importFrom } from '../harness/processes.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';

/**
 * @typedef {object} Options
 * @property {import('../harness/cluster.mjs').Load} load
 * @property {string} leader
 * @property {string} transport
 * @property {string} checkout
 * @property {string[]} [tlsFiles] The paths of the CA, the certificate and the key.
 */

/** @type {Options} */
const { load, leader, transport, checkout, tlsFiles } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/kv')} */
const { KvClient } = await importFrom('@raft/kv', checkout);
/** @type {typeof import('@raft/transport-tcp').tcpConnector} */
const createConnector = (await importFrom(`@raft/transport-${transport}`, checkout))[`${transport}Connector`];
const [ca, cert, key] = (tlsFiles ?? []).map((file) => readFileSync(file, 'utf8'));
const connectorOptions = tlsFiles === undefined ? {} : { tls: { ca, cert, key } };

const clients = Array.from(
  { length: load.separateClients ? load.callers : 1 },
  () => new KvClient({ peers: [leader], connector: createConnector(connectorOptions), timeoutMs: 30_000 }),
);
const isRead = load.operation === 'reads';
// Connect and open the sessions first, because hundreds of clients may need longer than the warm-up.
if (!isRead) await Promise.all(clients.map((client) => client.set('bench/00000000', value)));
const result = await runClosedLoop(load, (name, caller) => {
  const client = clients[caller % clients.length];
  return isRead ? client.get(name) : client.set(name, value);
});
await Promise.all(clients.map((client) => client[Symbol.asyncDispose]()));
console.log(JSON.stringify(result));
