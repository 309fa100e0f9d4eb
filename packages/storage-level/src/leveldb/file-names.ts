/*
 * THE FILES OF A LEVELDB DATABASE (its doc/impl.md)
 *
 *   CURRENT           names the manifest
 *   MANIFEST-000004   lists the live tables and the oldest required log                    manifest.ts
 *   000005.log        the latest writes                                                    log-file.ts, write-batch.ts
 *   000007.ldb        a table: older writes, in the order of their keys                    table.ts
 *   LOCK              empty; the process that has the database open holds a lock on it
 *   LOG, LOG.old      LevelDB's diagnostic output
 *   lost/             files replaced by a repair
 */

export const currentName = 'CURRENT';
export const lockName = 'LOCK';
export const lostName = 'lost';

const sixDigits = (number: number): string => String(number).padStart(6, '0');
export const logName = (number: number): string => `${sixDigits(number)}.log`;
export const tableName = (number: number): string => `${sixDigits(number)}.ldb`;

// These take a name or a path.
export const isLog = (file: string): boolean => /(^|[/\\])\d+\.log$/.test(file);
export const isTable = (file: string): boolean => /(^|[/\\])\d+\.ldb$/.test(file);
export const isManifest = (file: string): boolean => /(^|[/\\])MANIFEST-\d+$/.test(file);

/** Whether the file holds data of the database. */
export const holdsData = (name: string): boolean => !/^LO(CK|G)/.test(name);
