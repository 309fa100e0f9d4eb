// One application in each kind of definition, on its way from logged commands to logged rows. `pay` and `payments` work as in
// `ledger-machine.mjs`.
import { randomUUID } from 'node:crypto';

/** Each returns a definition whose command stores the result of `create(id)`. */
const kinds = {
  state: ({ defineStateMachine }, fields, create) =>
    defineStateMachine({
      ...fields,
      initial: { accounts: {} },
      commands: { pay: (state, account, id) => add((state.accounts[account] ??= []), create(id)) },
      queries: { payments: (state, account) => state.accounts[account] ?? [] },
    }),
  objects: ({ defineObjects }, fields, create) =>
    defineObjects({
      ...fields,
      initial: { payments: [] },
      commands: { pay: (account, id) => add(account.payments, create(id)) },
      queries: { payments: (account) => account.payments },
    }),
  tables: ({ defineTables, table }, fields, create) =>
    defineTables({
      ...fields,
      tables: { accounts: table() },
      commands: {
        pay: (db, account, id) =>
          add((db.accounts.get(account) ?? db.accounts.set(account, { payments: [] })).payments, create(id)),
      },
      queries: { payments: (db, account) => db.accounts.get(account)?.payments ?? [] },
    }),
};

function add(payments, payment) {
  payments.push(payment);
  return payment.version;
}

/** The version after `firstVersion` logs rows. Its random tokens would differ if every member ran the command. */
export function payments(core, { kind, firstVersion, replicate, version }) {
  const fields = { ...(firstVersion > 0 && { version: firstVersion }), ...(replicate && { replicate }) };
  const previous = kinds[kind](core, fields, (id) => ({ id, version: firstVersion }));
  if (version === firstVersion) return previous;
  return kinds[kind](core, { version, previous }, (id) => ({ id, version, token: randomUUID() }));
}
