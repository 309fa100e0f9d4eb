import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startNode } from '@raft/core';
import type { StateMachine } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../repo/files.js';
import { blocksOf } from './documents.js';

/** A distance also counts the entries that record the time, so it varies between runs. */
const withoutDistance = (entry: string): string => entry.replace(/",[1-9]\d*,/, '",N,');

it("the tutorial's bank logs the row entries that the reference shows", async () => {
  // The example's imports resolve only inside the repository.
  mkdirSync(join(root, 'reports'), { recursive: true });
  const folder = mkdtempSync(join(root, 'reports/row-entries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'bank.ts');
  writeFileSync(path, blocksOf('docs/library/first-state-machine.md')[0]!.text);
  const { bank } = (await import(path)) as { bank: () => StateMachine<unknown> };

  const documented = blocksOf('docs/reference/row-entries.md')[0]!.text.trim().split('\n');
  const storage = memoryStorage();
  const { transport } = memoryNetwork();
  await using node = await startNode({ id: '1', bootstrap: { 1: 'a' }, transport, storage, stateMachine: bank() });
  const calls = [
    ['deposit', 'ada', 100],
    ['deposit', 'ada', 5],
    ['withdraw', 'ada', 500],
  ];
  for (const call of calls) await Promise.allSettled([node.propose(call, { timeoutMs: 60_000 })]);

  const { firstIndex, lastIndex } = node.status();
  const entries = await storage.entries(firstIndex, lastIndex, Number.POSITIVE_INFINITY);
  const logged = entries
    // The header of the node's session precedes the row entry.
    .flatMap(({ data }) => /\["\$rows",.*/s.exec(new TextDecoder().decode(data))?.[0] ?? []);
  expect(logged.map(withoutDistance)).toEqual(documented.map(withoutDistance));
});
