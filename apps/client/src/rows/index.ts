// The commands `rows` and `archive`. They load on demand, together with `@raft/archive`.
export { accept, runArchiver } from './archiver.js';
export { exportRows, printSavedRows } from './export.js';
export { listRows, listTables } from './list.js';
export { readArchive } from './read-archive.js';
