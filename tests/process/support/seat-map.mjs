// A ticket shop with a live seat map, as a member or as the process with all clients. The parent passes the options as JSON.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTables, startNode, table } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { emit, serve } from '../../../scripts/child.mjs';
import { stallFreeClock } from '../../support/stall-free-clock.ts';

const { id, peers } = JSON.parse(process.argv[2]);
const cell = new Int32Array(new SharedArrayBuffer(4));
const clock = stallFreeClock();

const shop = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { events: table() },
  commands: { sell: (db) => ++(db.events.get('concert') ?? db.events.set('concert', { sold: 0 })).sold },
  queries: {
    seats(db, page) {
      // Blocks the event loop for 1 ms, but leaves the cores to the other processes.
      Atomics.wait(cell, 0, 0, 1);
      // The clock skips a long gap between two readings as a stall of the machine. Time spent in queries must count.
      clock.now();
      return { page, sold: db.events.get('concert')?.sold ?? 0 };
    },
  },
});

async function member() {
  const node = await startNode({
    id,
    bootstrap: peers,
    clock,
    transport: tcpTransport,
    storage: memoryStorage(),
    stateMachine: shop(),
    service: nodeService,
    logger() {},
  });
  const report = ({ role, term }) => role === 'leader' && emit({ id, term });
  node.on('role', report);
  report(node.status());
  return {};
}

function clients() {
  const open = () => connect({ peers, connector: tcpConnector(), stateMachine: shop, logger() {} });
  const buyer = open();
  /** The latest number of sold seats that each subscription has received. */
  const seen = [];
  const problems = [];
  let [acknowledged, isSelling, selling] = [0, true, Promise.resolve([])];

  function watch(client, page) {
    const position = seen.push(-1) - 1;
    const before = acknowledged;
    const listener = (seats) => {
      if (seats.page !== page || seats.sold < Math.max(before, seen[position]))
        problems.push(`${page} got ${JSON.stringify(seats)} after ${seen[position]}, and subscribed after ${before}`);
      seen[position] = seats.sold;
    };
    client.subscribe(['seats', page], listener, { onError: (error) => problems.push(`${page}: ${error}`) });
  }

  async function buy() {
    for (; isSelling; await sleep(20)) {
      const sold = await buyer.propose(['sell']).catch((error) => (problems.push(`a sale failed: ${error}`), 0));
      acknowledged = Math.max(acknowledged, sold);
    }
  }

  return {
    async startSales() {
      acknowledged = await buyer.propose(['sell'], { timeoutMs: 60_000 });
      selling = Promise.all([buy(), buy(), buy(), buy()]);
    },
    /** A client's equal subscriptions would share one request, so each client watches different pages. */
    subscribe({ clients: count, publicPages, personalPages }) {
      for (let user = 0; user < count; user++) {
        const client = open();
        for (let page = 0; page < publicPages; page++) watch(client, `block ${page}`);
        for (let page = 0; page < personalPages; page++) watch(client, `block ${page} for user ${user}`);
      }
    },
    /** Returns the final number of sold seats. */
    async stopSales() {
      isSelling = false;
      await selling;
      return (await buyer.read(['seats', 'total'], { timeoutMs: 60_000 })).sold;
    },
    progress: () => ({ acknowledged, seen, problems }),
  };
}

serve(id === undefined ? clients() : await member());
