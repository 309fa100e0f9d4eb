import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { launch, start } from './support/programs.js';
import type { RunningProgram } from './support/programs.js';
import { residentMiB } from './support/wiped.js';

/** Seconds for which the reader stands still; CONTRIBUTING.md names the long run. */
const seconds = Number(process.env['RAFT_STALLED_SECONDS'] ?? 1);
const maxGrowthMiB = 50;

let directory: string;
let server: RunningProgram;
let client: KvClient;
/** The end of the pipe that the reader of the server's log has. */
let reader: number;
let logged = 0;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'raft-log-'));
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(pipe, constants.O_WRONLY);
  const address = `127.0.0.1:${await freeBasePort()}`;
  const flags = ['--id', '1', '--peers', `1=${address}`, '--transport', 'tcp', '--stop-on-stdin-end'];
  server = start('server', flags, { stderr: writer });
  client = new KvClient({ peers: [address], connector: tcpConnector(), timeoutMs: 20_000 });
  await client.set('key', 'value');
  // A Node.js program that ends leaves a pipe that it shares in the blocking mode.
  await launch(process.execPath, ['-e', 'process.stderr.write("")'], { stderr: writer, input: '' }).ended;
  closeSync(writer);
});
afterEach(async () => {
  client.close();
  server.kill('SIGKILL');
  await server.ended;
  rmSync(directory, { recursive: true });
});

/** Lets the server log a line for each change of a setting, and serve beside that. */
async function logMuch(forSeconds = Math.min(seconds, 30)): Promise<void> {
  const until = performance.now() + forSeconds * 1000;
  // Several times what the pipe and the buffer hold.
  const least = logged + 3000;
  while (performance.now() < until || logged < least) {
    const changes = Array.from({ length: 50 }, async () =>
      client.configure('1', { heartbeatIntervalMs: 100 + (++logged % 2) }),
    );
    await Promise.all([...changes, client.get('key')]);
  }
  // Only once: writes stay in the log and in the history of watches, and V8 lets the heap grow to four times what stays.
  await client.set('key', `${logged}`);
}

function readAll(): string {
  const bytes = Buffer.alloc(2 ** 20);
  let text = '';
  try {
    for (let count = 1; count > 0; text += bytes.toString('utf8', 0, count)) count = readSync(reader, bytes);
  } catch (error) {
    // The pipe is empty.
    if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
  }
  return text;
}

test(
  'a server serves on in bounded memory while nobody reads its log, and after the reader has died',
  { timeout: 60_000 + seconds * 4000 },
  async (context) => {
    if (process.platform !== 'linux') context.skip('needs /proc');
    const reading = setInterval(readAll, 5);
    await logMuch();
    clearInterval(reading);
    const before = residentMiB(server.pid);
    await logMuch(seconds);
    const stalled = residentMiB(server.pid);
    // The reader goes on, and learns what it has missed.
    const deadline = performance.now() + 10_000;
    let text = '';
    while (!/"dropped":[1-9]/.test(text) && performance.now() < deadline) {
      await new Promise((resolve) => void setTimeout(resolve, 5));
      text += readAll();
    }
    expect(text).toMatch(
      /^\{"level":"warn","time":"[^"]+","event":"log_dropped","dropped":[1-9]\d*,"msg":"log lines were dropped: stderr was not read"\}$/m,
    );
    closeSync(reader);
    await logMuch();
    const dead = residentMiB(server.pid);
    if (process.env['RAFT_STALLED_SECONDS'] !== undefined) {
      console.log(JSON.stringify({ seconds, lines: logged, residentMiB: { before, stalled, dead } }));
    }
    expect(stalled - before).toBeLessThan(maxGrowthMiB);
    expect(dead - before).toBeLessThan(maxGrowthMiB);
    expect(Buffer.from((await client.get('key'))?.value ?? []).toString()).toBe(`${logged}`);
  },
);
