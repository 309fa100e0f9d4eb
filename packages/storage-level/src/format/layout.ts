/*
 * THE DATA DIRECTORY (format `level`, version 1)
 *
 *   LOCK             empty; the process that has the storage open holds a lock on it
 *   LOCK-1a2b…       a socket that replaces that lock if the flock command is missing
 *   COPY-1a2b3c4d    empty; present only after `Storage.markAsCopy`
 *   differing*       backups; present only after `Storage.saveDifferingState`
 *   raft-level       the superblock: owner identity and the number of writes known to be durable            superblock.ts
 *   db/              the LevelDB database with the logs, votes and snapshots of all groups
 *                      keys                                                                                 keys.ts
 *                      values                                                                               records.ts
 *   change/          a committed but interrupted repair or recovery; completed on the next open
 *   logs.tmp-kept/   LevelDB WAL files, kept until the next open finds their contents in db/           leveldb/log-rescue.ts
 *   logs.tmp-part/   the same directory while it is being populated or removed
 *   inspect.tmp-…/   the working copy of an offline tool; leftovers are removed on the next open
 */

export const superblockName = 'raft-level';
export const databaseName = 'db';
export const changeName = 'change';
export const scratchPrefix = 'inspect.tmp-';
export const keptLogsName = 'logs.tmp-kept';
export const partialLogsName = 'logs.tmp-part';
