// Blocks its event loop for longer than the TTL of a lock, and prints whether it still holds the lock.
import { joinCluster } from '@raft/embedded';

const ttlMs = 3000;
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ttlMs + 100);

// If each thread's clock counts from the start of that thread, they now differ by more than the TTL.
block();
void joinCluster({ directory: 'data', thread: true }).then(async ({ kv, close }) => {
  console.log(await kv.withLock('report', ({ isHeld }) => (block(), isHeld() ? 'held' : 'lost'), { ttlMs }));
  await close();
});
