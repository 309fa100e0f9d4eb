// The releases of an application that moves from logged commands to logged rows. Each charge gets a row under its account's next
// sequence number, so a call that was applied twice has two rows. `pay` and `payments` work as in `ledger-machine.mjs`.
import { randomUUID } from 'node:crypto';

const settleAfterMs = 200;

function rowsOf(table, account) {
  const rows = [];
  let after;
  do {
    const page = table.list({ from: `${account}/`, before: `${account}0`, after, limit: 1000 });
    rows.push(...page.items.map(({ row }) => row));
    after = page.next;
  } while (after !== undefined);
  return rows;
}

/** Rejects a charge whose id starts with `declined`, after it has recorded it. */
function record(db, name, id, fields) {
  const account = db.accounts.get(name) ?? db.accounts.set(name, { count: 0, balance: 0, recent: [] });
  const sequence = ++account.count;
  account.balance += fields.fee;
  account.recent = [...account.recent.slice(-4), id];
  const { balance, recent } = account;
  const charge = { id, account: name, sequence, balance, recent: [...recent], ...fields };
  db.charges.set(`${name}/${String(sequence).padStart(8, '0')}`, charge);
  if (id.startsWith('declined'))
    throw Object.assign(new RangeError(`the charge ${id} was declined`), { code: 'DECLINED', balance });
  return charge;
}

function shapeOf(tables, charge) {
  return {
    tables,
    commands: {
      charge,
      pay(db, account, id) {
        return charge(db, account, id, { settleAt: this.now + settleAfterMs }).version;
      },
    },
    queries: {
      payments: (db, account) => rowsOf(db.charges, account),
      account: (db, account) => db.accounts.get(account),
      ...('audits' in tables && { audits: (db, account) => rowsOf(db.audits, account) }),
    },
    alarms: {
      charges: {
        at: ({ settleAt, settledAt }) => (settledAt === undefined ? settleAt : undefined),
        run(_db, row) {
          row.settledAt = this.now;
        },
      },
    },
  };
}

/**
 * Version 1 logs commands. Version 2 logs rows, and gives each charge a random token, which would reveal a second run. Its edited
 * release doubles the fee, lists a new index and writes a new table.
 */
export function billing({ defineTables, table }, version, isEdited = false) {
  const tables = { accounts: table(), charges: table() };
  const v1 = defineTables({
    version: 1,
    replicate: 'commands',
    ...shapeOf(tables, (db, account, id, extra) => record(db, account, id, { version: 1, fee: 1, ...extra })),
  });
  if (version === 1) return v1;

  const v2 = (shape) => defineTables({ version: 2, previous: v1, ...shape });
  const charge = (fee) => (db, account, id, extra) =>
    record(db, account, id, { version: 2, fee, token: randomUUID(), ...extra });
  if (!isEdited) return v2(shapeOf(tables, charge(1)));

  const charges = table().index('latest', ({ account, sequence }) => [account, -sequence]);
  return v2(
    shapeOf({ ...tables, charges, audits: table() }, (db, account, id, extra) => {
      const [latest] = db.charges.list({ index: 'latest', match: [account], limit: 1 }).items;
      db.audits.set(`${account}/${id}`, { id, after: latest?.row.sequence ?? 0 });
      return charge(2)(db, account, id, extra);
    }),
  );
}
