// A client in its own process: client.ts deposit [COUNT] | interest | balance
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { founders } from './addresses.ts';
import { bank } from './bank.ts';

const [action = 'balance', count = '1'] = process.argv.slice(2);
const client = connect({ peers: founders, connector: tcpConnector(), stateMachine: bank, timeoutMs: 60_000 });

if (action === 'deposit') {
  // Each deposit is retried across a failover, and applied exactly once.
  for (let done = 0; done < Number(count); done++) console.log(await client.propose(['deposit', 'ada', 1]));
} else if (action === 'interest') {
  await client.propose(['payInterest', 'ada']);
}
console.log(`balance: ${await client.read(['balance', 'ada'])}`);
client.close();
