// The types of Node.js 20 do not include `node:sqlite`. Omit this file if your @types/node is newer.
declare module 'node:sqlite' {
  export type SQLOutputValue = string | number | bigint | null | Uint8Array;
  type Row = Record<string, SQLOutputValue>;
  export interface StatementSync {
    get(...values: SQLOutputValue[]): Row | undefined;
    all(...values: SQLOutputValue[]): Row[];
    iterate(...values: SQLOutputValue[]): Iterable<Row>;
    run(...values: SQLOutputValue[]): { changes: number | bigint };
    columns(): unknown[];
    setReadBigInts(enabled: boolean): void;
  }
  export class DatabaseSync {
    constructor(path: string, options?: { readOnly?: boolean; timeout?: number; limits?: { length: number } });
    readonly limits?: { length: number };
    readonly isOpen: boolean;
    readonly isTransaction: boolean;
    exec(sql: string): void;
    prepare(sql: string): StatementSync;
    function(name: string, options: { varargs: boolean; deterministic: boolean }, run: () => SQLOutputValue): void;
    close(): void;
  }
  export function backup(from: DatabaseSync, path: string, options?: { progress: () => void }): Promise<number>;
}
