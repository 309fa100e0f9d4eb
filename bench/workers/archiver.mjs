// The archiver of the transfers and archive benchmarks.
import { archive } from '@raft/archive';
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';

/** @type {{ peers: Record<string, string>, directory: string }} */
const { peers, directory } = JSON.parse(process.argv[2]);
const client = connect({ peers, connector: tcpConnector(), stateMachine: {} });

function start() {
  const stop = new AbortController();
  return { stop, ended: archive(client, directory, { signal: stop.signal }) };
}

await archive(client, directory, { once: true });
let running = start();

/** @typedef {typeof commands} Commands */
const commands = {
  /** Takes the backup that would be due after a day. */
  async backUp() {
    running.stop.abort();
    await running.ended;
    await archive(client, directory, { once: true, backupEveryMs: 0 });
    running = start();
  },
};

serve(commands);
