// node ledger-member.mjs OPTIONS
// Runs a release of an application in `ledger-machine.mjs` on any build of the library. It exits if its node fails.
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { emit, serve } from '../../../scripts/child.mjs';
import { accounts, alarmThrows, ledger, objectsWithFees, stateWithFees, tablesWithFees } from './ledger-machine.mjs';

const { api, checkout, application, version, fault, fields, id, peers, directory, restoreFrom } = JSON.parse(
  process.argv[2],
);
const load = (name) => import(pathToFileURL(join(checkout, 'packages', name, 'dist/index.js')).href);
const core = await load('core');

let hasSwitched = false;
const isFaulty = () => fault === 'always' || (fault === 'after the switch' && hasSwitched);
const definition = { accounts, ledger, objectsWithFees, stateWithFees, tablesWithFees }[application](
  core,
  version,
  isFaulty,
  fields,
);

function logger(level, message, { event } = {}) {
  if (event === 'version_switched') hasSwitched = true;
  if (level !== 'debug') emit({ level, message, event });
}

const starters = {
  async joinCluster() {
    const { joinCluster } = await load('embedded');
    const cluster = await joinCluster({ id, peers, directory, restoreFrom, stateMachine: definition, logger });
    await cluster.ready();
    return { node: cluster.node, writer: cluster.app, reader: cluster.app, close: () => cluster.close() };
  },
  async startNode() {
    const [{ fileStorage }, { tcpTransport }] = await Promise.all([load('storage-file'), load('transport-tcp')]);
    const node = await core.startNode({
      id,
      bootstrap: peers,
      storage: fileStorage({ directory }),
      transport: tcpTransport,
      stateMachine: definition(),
      restoreFrom: restoreFrom && (() => createReadStream(restoreFrom)),
      logger,
    });
    node.on('fatal', ({ error }) => {
      console.error(error);
      process.exit(1);
    });
    // The accounts grow with each payment, so a replay can outlast the default timeout on a busy machine.
    await node.barrier({ timeoutMs: 60_000 });
    return { node, writer: await node.openSession(), reader: node, close: () => node.stop() };
  },
};

let member;

serve({
  start: async () => void (member = await starters[api]()),
  pay: ({ account, id }) => member.writer.propose(['pay', account, id]),
  payments: (account) => member.reader.read(['payments', account]),
  alarmThrows: () => alarmThrows,
  status: () => member.node.status(),
  lead: () => member.node.status().role === 'leader' || member.node.transferLeadership(id),
  check: () => member.node.check(),
  snapshot: () => member.node.snapshot(),
  backup: async (path) => (await load('embedded')).saveBackup(member.node, path),
  close: () => member.close(),
});
