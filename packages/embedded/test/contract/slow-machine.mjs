// A definition whose calls block their thread for as long as the caller says.
import { defineTables, table } from '@raft/core';

const block = (_db, ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default defineTables({
  version: 1,
  replicate: import.meta.url.endsWith('?rows') ? 'rows' : 'commands',
  tables: { rows: table() },
  commands: { reprice: block },
  queries: { report: block },
});
