import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { isExhaustive } from '../../support/tier.js';
import { launch, start } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';
import { residentMiB } from '../support/wiped.js';

/** How long the reader stalls, in seconds. */
const seconds = isExhaustive ? 100 : 3;
const maxGrowthMiB = 50;

let directory: string;
let server: RunningProgram;
let client: KvClient;
/** The read end of the pipe that carries the server's log. */
let reader: number;
let logged = 0;

beforeEach(async () => {
  directory = temporaryDirectory();
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(pipe, constants.O_WRONLY);
  const address = `127.0.0.1:${await freeBasePort()}`;
  const flags = ['--id', '1', '--peers', `1=${address}`, '--transport', 'tcp', '--stop-on-stdin-end'];
  server = start('server', flags, { stderr: writer });
  client = new KvClient({ peers: [address], connector: tcpConnector(), timeoutMs: 60_000 });
  await client.set('key', 'value');
  // When a Node.js process exits, it leaves any pipe that it shares in blocking mode.
  await launch(process.execPath, ['-e', 'process.stderr.write("")'], { stderr: writer, input: '' }).ended;
  closeSync(writer);
});
afterEach(async () => {
  client.close();
  server.kill('SIGKILL');
  await server.ended;
});

/** Changes a setting repeatedly, which logs one line each time, while also sending reads. */
async function floodLog(forSeconds = Math.min(seconds, 30)): Promise<void> {
  const until = performance.now() + forSeconds * 1000;
  // Log several times as much as the pipe and the buffer can hold.
  const least = logged + 3000;
  while (performance.now() < until || logged < least) {
    const changes = Array.from({ length: 50 }, async () =>
      client.configure('1', { heartbeatIntervalMs: 100 + (++logged % 2) }),
    );
    await Promise.all([...changes, client.get('key')]);
  }
  // Write only once: writes are retained in the log and the watch history, and V8 lets the heap grow to four times the
  // retained size.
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
  'a server keeps serving with bounded memory while its log reader is stalled, and after the reader exits',
  { timeout: 180_000 + seconds * 4000 },
  async (context) => {
    if (process.platform !== 'linux') context.skip('needs /proc');
    const reading = setInterval(readAll, 5);
    await floodLog();
    clearInterval(reading);
    const before = residentMiB(server.pid);
    await floodLog(seconds);
    const stalled = residentMiB(server.pid);
    // The reader resumes and is told how many lines were dropped.
    let text = '';
    await expect
      .poll(() => (text += readAll()))
      .toMatch(
        /^\{"level":"warn","time":"[^"]+","event":"log_dropped","dropped":[1-9]\d*,"msg":"dropped log lines because stderr was not being read"\}$/m,
      );
    closeSync(reader);
    await floodLog();
    const dead = residentMiB(server.pid);
    console.log(JSON.stringify({ seconds, lines: logged, residentMiB: { before, stalled, dead } }));
    expect(stalled - before).toBeLessThan(maxGrowthMiB);
    expect(dead - before).toBeLessThan(maxGrowthMiB);
    expect(Buffer.from((await client.get('key'))?.value ?? []).toString()).toBe(`${logged}`);
  },
);
