// The cases for a storage backend. The baseline is `write` and `fdatasync`.
import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { range } from './inputs.mjs';
import { localNode } from './interfaces.mjs';
import { patient } from './measuring.mjs';

/** @type {(survey: import('./measuring.mjs').Survey, backend: string) => Promise<void>} */
export async function storageCases(survey, backend) {
  const storage = (await survey.load(`storage-${backend}`))[`${backend}Storage`]({ directory: survey.scratch() });
  /** @type {Omit<import('@raft/core').StateMachine<Uint8Array>, 'query'>} */
  const stateMachine = { apply: (entries) => entries.map(() => undefined), async *snapshot() {}, async restore() {} };
  const node = await localNode(survey, stateMachine, { storage });
  const file = openSync(join(survey.scratch(), 'log'), 'w');
  /** @type {(count: number, bytes: number) => import('./measuring.mjs').Jobs} */
  function append(count, bytes) {
    const commands = range(count, () => new Uint8Array(bytes).fill(7));
    return {
      ours: () => node.proposeMany(commands, patient),
      baseline() {
        writeSync(file, Buffer.concat(commands), 0, count * bytes, 0);
        fdatasyncSync(file);
      },
    };
  }
  await survey.measure('append N entries of 100 bytes', [10, 1000], (size) => append(size, 100));
  await survey.measure('append one entry of N bytes', [10_000, 1_000_000], (size) => append(1, size));
  closeSync(file);
}
