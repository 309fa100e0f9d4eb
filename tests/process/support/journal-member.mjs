// A member from any checkout, whose state machine records the order of its commands.
// Arguments: CHECKOUT TRANSPORT ID PEERS
import { pathToFileURL } from 'node:url';

export const load = (checkout, name) => import(pathToFileURL(`${checkout}/packages/${name}/dist/index.js`).href);

export const journal = ({ defineStateMachine }) =>
  defineStateMachine({
    replicate: 'commands',
    initial: { ids: [] },
    commands: {
      record(state, id, kind) {
        state.ids.push(id);
        if (kind === 'slow') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
        if (kind === 'rejected') throw new Error(`declined ${state.ids.length}`);
        return String(state.ids.length).padEnd(kind === 'large' ? 100_000 : 0);
      },
    },
    queries: { ids: (state) => state.ids },
  });

if (import.meta.main) {
  const [checkout, transport, id, peers] = process.argv.slice(2);
  const [core, { nodeService }, { memoryStorage }, transports] = await Promise.all(
    ['core', 'service', 'storage-memory', `transport-${transport}`].map((name) => load(checkout, name)),
  );
  process.on('disconnect', () => process.exit());
  await core.startNode({
    id,
    bootstrap: JSON.parse(peers),
    transport: transports[`${transport}Transport`],
    storage: memoryStorage(),
    stateMachine: journal(core)(),
    service: nodeService,
    logger() {},
  });
  process.send('started');
}
