import { defineStateMachine, defineTables, table } from '@raft/core';

const counter = defineStateMachine({
  replicate: 'commands',
  initial: { count: 0 },
  commands: { add: (state) => ++state.count, addPadded: (state, length) => String(++state.count).padEnd(length) },
  queries: { count: (state) => state.count },
});

const add = ({ counters }) => ++(counters.get('one') ?? counters.set('one', { count: 0 })).count;

const rows = defineTables({
  version: 1,
  tables: { counters: table() },
  commands: { add, addPadded: (db, length) => String(add(db)).padEnd(length) },
  queries: { count: (db) => db.counters.get('one')?.count ?? 0 },
});

export default import.meta.url.endsWith('?rows') ? rows : counter;
