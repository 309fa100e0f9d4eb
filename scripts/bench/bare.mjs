// What Node.js gives without any consensus, map, sessions or promises: three processes that only copy, check, sync and
// acknowledge bytes, and their load. A read makes the same round without the disk.
//   node bare.mjs serve FILE PORT [PORTS OF THE FOLLOWERS]
//   node bare.mjs load PORT CALLERS SECONDS WARM-UP writes|reads
// The first byte of a connection names its operation. Each request that is done is acknowledged by one byte.
import { once } from 'node:events';
import { constants, openSync, write, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import { crc32 } from 'node:zlib';

const requestBytes = 256;
const fileBytes = 32 * 2 ** 20;
const zeros = Buffer.alloc(fileBytes);
const [role, ...args] = process.argv.slice(2);
await (role === 'serve' ? serve(...args) : load(...args));

async function dial(port, isWrite) {
  const socket = connect({ host: '127.0.0.1', port: Number(port), noDelay: true });
  socket.write(Uint8Array.of(Number(isWrite)));
  await once(socket, 'data');
  return socket;
}

async function serve(file, port, ...followerPorts) {
  writeFileSync(file, zeros, { flush: true });
  const fd = openSync(file, constants.O_RDWR | constants.O_DSYNC);
  const accept = async (socket) => {
    const [[isWrite]] = await once(socket, 'data');
    const followers = await Promise.all(followerPorts.map((each) => dial(each, isWrite)));
    replicate(socket, followers, isWrite ? fd : undefined);
    socket.write('!');
  };
  const server = createServer({ noDelay: true }, (socket) => void accept(socket));
  await once(server.listen(Number(port), '127.0.0.1'), 'listening');
  process.stdin.resume().on('end', () => process.exit());
  console.log('up');
}

/** Acknowledges what this process and one follower have. */
function replicate(socket, followers, fd) {
  const matched = followers.map(() => 0);
  let [durableBytes, acknowledged, isWriting] = [0, 0, false];
  const waiting = [];
  const acknowledge = () => {
    const own = Math.floor(durableBytes / requestBytes);
    const done = followers.length === 0 ? own : Math.min(own, Math.max(...matched));
    if (done > acknowledged && socket.writable) socket.write(zeros.subarray(0, done - acknowledged));
    acknowledged = done;
  };
  const written = (error, bytes) => {
    if (error) throw error;
    durableBytes += bytes;
    isWriting = false;
    acknowledge();
    if (waiting.length > 0) flush();
  };
  const flush = () => {
    const batch = Buffer.concat(waiting.splice(0));
    crc32(batch);
    isWriting = true;
    write(fd, batch, 0, batch.length, durableBytes % fileBytes, written);
  };
  for (const [place, follower] of followers.entries())
    follower.on('data', ({ length }) => {
      matched[place] += length;
      acknowledge();
    });
  socket.on('data', (chunk) => {
    for (const follower of followers) follower.write(chunk);
    if (fd === undefined) return written(undefined, chunk.length);
    waiting.push(chunk);
    if (!isWriting) flush();
  });
  socket.on('end', () => followers.forEach((follower) => follower.end()));
}

async function load(port, callers, seconds, warmUp, operation) {
  const socket = await dial(port, operation === 'writes');
  const from = performance.now() + 1000 * warmUp;
  const until = from + 1000 * seconds;
  const sentAt = new Float64Array(Number(callers)).fill(performance.now());
  const latency = createHistogram();
  let done = 0;
  socket.on('data', ({ length }) => {
    const now = performance.now();
    if (now >= until) return void socket.end();
    for (const end = done + length; done < end; done++) {
      const caller = done % sentAt.length;
      if (now >= from) latency.record(Math.ceil(1000 * (now - sentAt[caller])));
      sentAt[caller] = now;
    }
    socket.write(zeros.subarray(0, length * requestBytes));
  });
  socket.write(zeros.subarray(0, callers * requestBytes));
  await once(socket, 'close');
  const [p50Ms, p99Ms] = [50, 99].map((percent) => latency.percentile(percent) / 1000);
  console.log(JSON.stringify({ perSecond: latency.count / seconds, p50Ms, p99Ms, errors: 0 }));
}
