// A client in its own process: client.ts deposit [COUNT] | interest | balance
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { founders } from './addresses.ts';
import { bank } from './bank.ts';

const [action = 'balance', count = '1'] = process.argv.slice(2);
const client = connect({ peers: founders, connector: tcpConnector(), stateMachine: bank, timeoutMs: 60_000 });

if (action === 'deposit') {
  for (let done = 0; done < Number(count); done++) {
    // Retried across a failover, and applied exactly once.
    console.log(`${await client.propose(['deposit', 'ada', 1n])}`);
    // Leaves you time to kill the leader.
    await sleep(30);
  }
} else if (action === 'interest') {
  await client.propose(['payInterest', 'ada']);
}
console.log(`balance: ${await client.read(['balance', 'ada'])}`);
client.close();
