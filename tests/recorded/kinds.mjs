import { readFileSync } from 'node:fs';

/** @type {string[]} */
export const commits = readFileSync(new URL('../process/releases.txt', import.meta.url), 'utf8').match(/^\w+/gm) ?? [];

/** Each kind of recording, with the first release that has it. Every later release must have it too. */
const firstWith = {
  cluster: '1d222dd',
  joint: '1d222dd',
  simplefile: '1eaaa8ee',
  level: '1eaaa8ee',
  embedded: '1eaaa8ee',
  scratch: '6d99cd88',
  // It is part of `cluster`.
  backup: '8f5d5e07',
  objects: '8f5d5e07',
  alarm: 'bde1ed08',
  objectAlarm: 'bde1ed08',
  tables: '8c03929e',
  commandResults: '8c03929e',
  rows: '73de5d2c',
  rowResults: '73de5d2c',
  archive: 'f5570e83',
  values: '79b2cab8b',
  archiveHeaders: '79b2cab8b',
  typedRows: '79b2cab8b',
};

/** @typedef {keyof typeof firstWith} Kind */

/** @type {(commit: string, kind: Kind) => boolean} */
export const hasKind = (commit, kind) => commits.indexOf(commit) >= commits.indexOf(firstWith[kind]);
