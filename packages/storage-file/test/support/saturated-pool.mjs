// Uses a storage in the empty directory `process.env.DIRECTORY` while every thread of the pool is blocked, then prints
// what it read back. It hangs if any step needs the pool, or if the I/O thread keeps the process alive.
import { open, openSync, readdirSync, rmSync, stat } from 'node:fs';
import { join } from 'node:path';
import { fileStorage } from '../../dist/index.js';

const MiB = 1024 * 1024;
const directory = join(process.env.DIRECTORY, 'data');
const pipe = join(process.env.DIRECTORY, 'pipe');
const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };

async function main() {
  const logger = (level, message) => message.includes('I/O thread') && console.log(`${level}: ${message}`);
  const storage = fileStorage({ directory, segmentBytes: 2 * MiB, logger });
  let onFailure;
  const failure = new Promise((resolve) => (onFailure = resolve));
  await storage.open({ clusterId: 'c', nodeId: 'n1', groupId: 'g' }, onFailure);

  // Opening a pipe that has no writer blocks a thread without using CPU time.
  let isPoolBlocked = process.env.SATURATE !== 'no';
  if (isPoolBlocked) for (let i = 0; i < 4; i++) open(pipe, 'r', () => {});
  stat(pipe, () => (isPoolBlocked = false));

  await storage.append({ hardState: { term: 1, votedFor: 'n1', commitIndex: 0 }, entries: [] });
  for (let index = 1; index <= 10; index++) {
    // The last entry does not fit the preallocated segment, which is therefore replaced.
    const data = new Uint8Array(index === 10 ? 5 * MiB : MiB / 2).fill(index);
    await storage.append({ entries: [{ index, term: 1, type: 1, data }] });
  }
  for (const index of [7, 8]) {
    const writer = await storage.createSnapshot({ index, term: 1, configuration, configurationIndex: 1 });
    await writer.write(new Uint8Array(2 * MiB));
    await writer.commit();
  }
  await storage.compact(8);
  const entries = await storage.entries(9, 10, 8 * MiB);
  const snapshot = await storage.openSnapshot();
  let snapshotBytes = 0;
  for await (const chunk of snapshot.chunks()) snapshotBytes += chunk.length;
  await snapshot.close();
  const snapshots = readdirSync(directory).filter((name) => name.endsWith('.snapshot')).length;

  rmSync(join(directory, 'store'));
  const keepAlive = setInterval(() => {}, 1000);
  const { code } = await failure;
  clearInterval(keepAlive);
  const lastBytes = entries.map(({ data }) => data.at(-1));
  console.log(JSON.stringify({ lastBytes, snapshotBytes, snapshots, code, isPoolBlocked }));
  // Keep the pipe open until the process exits, so that a thread that reaches it late does not block.
  openSync(pipe, 'r+');
  await storage.close();
}

void main();
