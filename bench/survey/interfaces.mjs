// The ways in which an application reaches a state machine. Nothing is stopped, because each group has its own process.
import { freeAddresses } from '../harness/processes.mjs';
import { range } from './inputs.mjs';
import { patient } from './measuring.mjs';

/** @import { Survey } from './measuring.mjs' */
/** @typedef {import('@raft/core').RaftNode<unknown, unknown, unknown, unknown>} Node */
/** @typedef {Pick<Node, 'propose' | 'read' | 'subscribe'>} App */
/** @typedef {{ codec?: 'structured', replicate?: 'commands' }} DefinitionOptions */

/** @type {(survey: Survey, options?: DefinitionOptions) => URL} */
export const definitionUrl = ({ checkout }, options) =>
  new URL(`definition.mjs?${new URLSearchParams({ checkout, ...options }).toString()}`, import.meta.url);

/** @type {(survey: Survey, options?: DefinitionOptions) => Promise<unknown>} */
export const definitionOf = async (survey, options) => (await import(definitionUrl(survey, options).href)).default;

/**
 * Starts nodes on a memory network, and returns the leader.
 * @type {(survey: Survey, stateMachine: unknown, options?: { count?: number, storage?: unknown }) => Promise<Node>}
 */
export async function localNode(survey, stateMachine, { count = 1, storage } = {}) {
  const { startNode } = await survey.load('core');
  const { memoryStorage } = await survey.load('storage-memory');
  const { transport } = (await survey.load('transport-memory')).memoryNetwork();
  const bootstrap = Object.fromEntries(range(count, (id) => [id, `host-${id}`]));
  // A loaded machine must not cause elections.
  const timers = count === 1 ? {} : { electionTimeoutMs: { min: 3000, max: 4000 } };
  /** @type {Node[]} */
  const nodes = await Promise.all(
    Object.keys(bootstrap).map((id) =>
      startNode({ id, bootstrap, transport, stateMachine, storage: storage ?? memoryStorage(), ...timers }),
    ),
  );
  await nodes[0].barrier(patient);
  return nodes.find((node) => node.status().role === 'leader') ?? nodes[0];
}

/**
 * Starts a node with a service, and returns the options of its client.
 * @type {(survey: Survey, transport: string, stateMachine: unknown, service: unknown) => Promise<{ peers: { 1: string } }>}
 */
async function serve(survey, transport, stateMachine, service) {
  const { startNode } = await survey.load('core');
  const { memoryStorage } = await survey.load('storage-memory');
  const network = await survey.load(`transport-${transport}`);
  const peers = { 1: (await freeAddresses(1))[0] };
  const options = { transport: network[`${transport}Transport`], storage: memoryStorage(), stateMachine, service };
  await startNode({ id: '1', bootstrap: peers, ...options });
  const client = { peers, connector: network[`${transport}Connector`](), ...patient };
  return client;
}

/** @type {(survey: Survey, transport: string) => Promise<{ address: string, app: App }>} */
export async function remoteApp(survey, transport) {
  const { connect, nodeService } = await survey.load('service');
  const stateMachine = await definitionOf(survey);
  const options = await serve(survey, transport, stateMachine, nodeService);
  return { address: options.peers[1], app: connect({ ...options, stateMachine }) };
}

/** @type {(survey: Survey, transport: string) => Promise<{ address: string, kv: import('@raft/kv').KvClient }>} */
export async function remoteKv(survey, transport) {
  const { KvClient, kvService, KvStateMachine } = await survey.load('kv');
  const options = await serve(survey, transport, new KvStateMachine(), kvService);
  return { address: options.peers[1], kv: new KvClient(options) };
}

/**
 * @param {Survey} survey
 * @param {string} mode `joinCluster`, `thread` or `shared`.
 * @param {boolean} hasTables
 * @returns {Promise<{ app: App, kv: import('@raft/kv').KvClient }>}
 */
export async function joined(survey, mode, hasTables) {
  const { joinCluster } = await survey.load('embedded');
  const options = {
    ephemeral: true,
    logger() {},
    ...(hasTables && { stateMachine: mode === 'thread' ? definitionUrl(survey) : await definitionOf(survey) }),
    ...(mode === 'thread' && { thread: true }),
    ...(mode === 'shared' && { shared: true, directory: survey.scratch() }),
  };
  // The first call is the host, and the measured one is its guest.
  if (mode === 'shared') await (await joinCluster(options)).ready();
  const cluster = await joinCluster(options);
  await cluster.ready();
  return cluster;
}
