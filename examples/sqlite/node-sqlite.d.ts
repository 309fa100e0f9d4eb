// The types of Node.js 20 do not include `node:sqlite`. Omit this file if your @types/node is newer.
declare module 'node:sqlite' {
  type Value = string | number | bigint | null | Uint8Array;
  export class DatabaseSync {
    constructor(path: string, options?: { readOnly?: boolean });
    exec(sql: string): void;
    prepare(sql: string): {
      get(...values: Value[]): Record<string, Value> | undefined;
      all(...values: Value[]): Record<string, Value>[];
      iterate(): Iterable<Record<string, Value>>;
      setReadBigInts(enabled: boolean): void;
      run(...values: Value[]): { changes: number };
    };
    function(name: string, options: { varargs: boolean }, run: (...values: Value[]) => Value): void;
    close(): void;
  }
  export function backup(from: DatabaseSync, path: string): Promise<number>;
}
