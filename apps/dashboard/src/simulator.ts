// A separate bundle, loaded on demand, because whole nodes with the key-value store are too large for the main page.
import { simulate } from '@raft/testkit';

const tasks: (() => void)[] = [];
const { port1, port2 } = new MessageChannel();
port1.addEventListener('message', () => tasks.shift()?.());
port1.start();

/**
 * A polyfill that drains microtasks between tasks, as Node.js does. Without it, the key-value store would interleave
 * differently with the simulator, and a seed would diverge from its Node.js run at the first snapshot restore.
 */
function setImmediate(task: () => void): void {
  tasks.push(task);
  port2.postMessage(undefined);
}

Object.assign(globalThis, { setImmediate, raftSimulate: simulate });
