// The rows of all tables share one key space, in which a row's id is `table/key`.

/** Unlike `+`, `join` creates a flat string, which V8 compares faster. */
export const idOf = (table: string, key: string): string => [table, key].join('/');
export const tableOf = (id: string): string => id.slice(0, Math.max(0, id.indexOf('/')));
export const keyOf = (id: string): string => id.slice(id.indexOf('/') + 1);
/** Names a row in an error. */
export const nameOf = (id: string): string => `${tableOf(id)}[${JSON.stringify(keyOf(id))}]`;
