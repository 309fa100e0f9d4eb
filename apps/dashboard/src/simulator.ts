// The second script of the page: whole nodes with the map weigh too much for those who never play them.
import { simulate } from '@raft/testkit';

const tasks: (() => void)[] = [];
const { port1, port2 } = new MessageChannel();
port1.addEventListener('message', () => tasks.shift()?.());
port1.start();

/**
 * As in Node.js, promises settle between two tasks. Without it the map shares its turns with the simulator, and a seed
 * is another run from the first restored snapshot on.
 */
function setImmediate(task: () => void): void {
  tasks.push(task);
  port2.postMessage(undefined);
}

Object.assign(globalThis, { setImmediate, raftSimulate: simulate });
