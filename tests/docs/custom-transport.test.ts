import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineStateMachine, startNode } from '@raft/core';
import type { Transport, TransportOptions } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { root } from '../repo/files.js';
import { blocksOf } from './documents.js';

it('the custom transport in the manual replicates a command', async () => {
  const { text } = blocksOf('docs/library/transports.md').find(({ file }) => file === 'websocket.ts')!;
  // The example's imports resolve only inside the repository.
  mkdirSync(join(root, 'reports'), { recursive: true });
  const folder = mkdtempSync(join(root, 'reports/custom-transport-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'websocket.ts');
  writeFileSync(path, text);
  const { transport } = (await import(path)) as { transport: (options: TransportOptions) => Transport };

  const port = await freeBasePort();
  const bootstrap = { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}` };
  const stateMachine = defineStateMachine({
    initial: { count: 0 },
    commands: { increment: (state) => ++state.count },
    queries: { count: (state) => state.count },
  });
  await using one = await startNode({ id: '1', bootstrap, transport, storage: memoryStorage(), stateMachine });
  await using two = await startNode({ id: '2', bootstrap, transport, storage: memoryStorage(), stateMachine });
  await one.propose(['increment'], { timeoutMs: 60_000 });
  expect(await two.read(['count'], { timeoutMs: 60_000 })).toBe(1);
});
