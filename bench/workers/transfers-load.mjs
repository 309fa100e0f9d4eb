// The client of the transfers benchmark. It opens the accounts when it starts.
import { serve } from '../../scripts/child.mjs';
import { connectPostgres } from '../harness/postgres-client.mjs';
import { importFrom } from '../harness/processes.mjs';
import { defineBank } from './bank.mjs';
import { runClosedLoop } from './closed-loop.mjs';

/** @typedef {{ transfer(from: number, to: number): Promise<unknown>, total(): Promise<number> }} Bank */

/** @type {{ accounts: number, checkout: string, peers: Record<string, string>, postgres?: string }} */
const { accounts, checkout, peers, postgres } = JSON.parse(process.argv[2]);
const balance = 10_000_000;
const postgresConnections = 50;

/** @returns {Promise<Bank>} */
async function openCluster() {
  /** @type {typeof import('@raft/service')} */
  const { connect } = await importFrom('@raft/service', checkout);
  const { tcpConnector } = await importFrom('@raft/transport-tcp', checkout);
  const stateMachine = defineBank(await importFrom('@raft/core', checkout), { replicate: 'rows' });
  const client = connect({ peers, connector: tcpConnector(), stateMachine });
  const patient = { timeoutMs: 60_000 };
  for (let from = 0; from < accounts; from += 1000)
    await client.propose(['open', from, Math.min(accounts, from + 1000), balance], patient);
  /** @type {(after: string | null) => Promise<number>} */
  async function totalAfter(after) {
    const { sum, next } = await client.read(['sum', after], patient);
    return next === null ? sum : sum + (await totalAfter(next));
  }
  return {
    transfer: (from, to) => client.propose(['transfer', String(from), String(to), 1], patient),
    total: () => totalAfter(null),
  };
}

/** @type {(address: string) => Promise<Bank>} */
async function openPostgres(address) {
  const admin = await connectPostgres(address);
  // Updating the lower ID first avoids deadlocks.
  await admin.query(`
    create table accounts (id int primary key, balance bigint check (balance >= 0));
    insert into accounts select generate_series(0, ${accounts - 1}), ${balance};
    analyze accounts;
    create function transfer(a int, b int, amount int) returns void language plpgsql as $$ begin
      update accounts set balance = balance + case when a < b then -amount else amount end where id = least(a, b);
      update accounts set balance = balance + case when a < b then amount else -amount end where id = greatest(a, b);
    end $$`);
  const idle = await Promise.all(Array.from({ length: postgresConnections }, () => connectPostgres(address)));
  for (const connection of idle) await connection.query('prepare transfer as select transfer($1, $2, 1)');
  /** @type {((connection: typeof admin) => void)[]} */
  const waiting = [];
  return {
    async transfer(from, to) {
      /** @type {typeof admin} */
      const connection = idle.pop() ?? (await new Promise((resolve) => waiting.push(resolve)));
      await connection.execute('transfer', [from, to]);
      const next = waiting.shift();
      if (next) next(connection);
      else idle.push(connection);
    },
    total: async () => Number(await admin.query('select sum(balance) from accounts')),
  };
}

const bank = await (postgres === undefined ? openCluster() : openPostgres(postgres));

let transfers = 0;

function transfer() {
  transfers++;
  const from = Math.floor(Math.random() * accounts);
  return bank.transfer(from, (from + 1 + Math.floor(Math.random() * (accounts - 1))) % accounts);
}

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {import('../harness/cluster.mjs').Load} load */
  run: (load) => runClosedLoop(load, transfer),
  transfers: () => transfers,
  isBalanced: async () => (await bank.total()) === accounts * balance,
};

serve(commands);
