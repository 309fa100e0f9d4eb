import { defineTables, table } from '@raft/core';

export default defineTables({
  version: 1,
  replicate: import.meta.url.endsWith('?rows') ? 'rows' : 'commands',
  tables: { projects: table() },
  commands: {
    create: (db, id) => void db.projects.set(id, { open: 3 }),
    remove: (db, id) => db.projects.delete(id),
  },
  queries: {
    open(db, id) {
      const project = db.projects.get(id);
      if (project === undefined) throw Object.assign(new Error('no such project'), { code: 'NO_PROJECT' });
      return project.open;
    },
  },
});
