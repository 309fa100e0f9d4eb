// A client in its own process: client.ts run SQL [VALUE...] | query SQL [VALUE...] | backup FILE
import { connect } from '@raft/service';
import { saveBackup } from '@raft/storage-file';
import { tcpConnector } from '@raft/transport-tcp';
import { founders } from './addresses.ts';
import { Codecs } from './protocol.ts';

const [action, argument, ...values] = process.argv.slice(2);
const client = connect({ peers: founders, connector: tcpConnector(), stateMachine: new Codecs(), timeoutMs: 60_000 });

try {
  if (action === 'run' && argument) {
    // Retried across a failover, and applied exactly once.
    const outcome = await client.propose({ sql: argument, values });
    if ('error' in outcome) throw new Error(outcome.error);
    console.log(JSON.stringify(outcome));
  } else if (action === 'query' && argument) {
    for (const row of await client.read({ sql: argument, values })) console.log(JSON.stringify(row));
  } else if (action === 'backup' && argument) {
    await saveBackup(client, argument);
  } else throw new Error('usage: client.ts run SQL [VALUE...] | query SQL [VALUE...] | backup FILE');
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  client.close();
}
