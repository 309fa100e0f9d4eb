import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

/** Runs `steps` in a process with a real heap of so many MiB. `fill` writes values of the given sizes in turn until one is rejected. */
function run(mebibytes: number, steps: string): { status: number | null; events: string; stderr: string } {
  const script = `
    import { encodeDelete, encodeSet, KvMemory, KvStateMachine } from ${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)};
    const memory = new KvMemory({ logger: (level) => console.log(level) });
    const machine = new KvStateMachine({ memory, maxHistoryBytes: memory.limitBytes / 16 });
    const zeros = Buffer.alloc(2 ** 20);
    let [index, turnBytes] = [0, 0];
    const keys = [];
    async function apply(command) {
      machine.apply([{ index: ++index, term: 1, command }]);
      if ((turnBytes += command.length + 500) < 500_000) return;
      turnBytes = 0;
      await new Promise(setImmediate);
    }
    async function fill(...sizes) {
      for (let n = 0, bytes = 0; bytes < memory.limitBytes; n++) {
        const command = encodeSet('k' + index, zeros.subarray(0, sizes[n % sizes.length]));
        try {
          memory.admit(command.length)();
        } catch (error) {
          return console.log(n === 0 ? 'nothing' : error.code);
        }
        keys.push(index);
        bytes += command.length;
        await apply(command);
      }
    }
    async function deleteEvery(nth) {
      for (let at = 0; at < keys.length; at += nth) await apply(encodeDelete('k' + keys[at]));
    }
    ${steps}`;
  const args = [`--max-old-space-size=${mebibytes}`, '--input-type=module', '--eval', script];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 50_000 });
  return { status, events: stdout.trim().replaceAll('\n', ' '), stderr };
}

const twice = { status: 0, events: 'warn RAFT_MEMORY_FULL warn RAFT_MEMORY_FULL', stderr: '' };

it.each([
  ['of which two fit in a page', '88_000'],
  ['of which one fits in a page', '131_000'],
  ['whose mix leaves pages half empty', '125_000, 10_000'],
  ['that Node keeps outside the heap', '2 ** 20'],
])(
  'values %s end in a warning and a rejection, and deleting makes room',
  (_, sizes) => {
    expect(run(128, `await fill(${sizes}); await deleteEvery(2); await fill(${sizes});`)).toEqual(twice);
  },
  60_000,
);

it('the holes that small values leave in pages make room for large ones', () => {
  expect(run(512, 'await fill(4000); await deleteEvery(2); await fill(88_000);')).toEqual(twice);
}, 60_000);

it('deleted values count until the snapshot that holds them has been read', () => {
  const steps = `
    await fill(250_000);
    let snapshot = machine.snapshot()[Symbol.asyncIterator]();
    await snapshot.next();
    await deleteEvery(1);
    console.log(memory.usedBytes > 0.75 * memory.limitBytes ? 'held' : 'freed');
    await snapshot.return();
    snapshot = undefined;
    await fill(250_000);`;
  expect(run(128, steps)).toEqual({ ...twice, events: 'warn RAFT_MEMORY_FULL held warn RAFT_MEMORY_FULL' });
}, 60_000);

/** Applies values without asking for room, as a node does with its log, and overwrites them all. Prints why it stops. */
const replay = (size: number, share: number) => `
  try {
    for (const round of [1, 2]) {
      for (let n = 0; n * ${size} < ${share} * memory.limitBytes; n++) await apply(encodeSet('k' + n, zeros.subarray(0, ${size})));
    }
    memory.admit(1);
  } catch (error) {
    console.log(error.message.split(' (')[0]);
  }`;

it.each([
  ['fill their pages well', 120_000, 0.7],
  ['fill them badly', 88_000, 0.55],
  ['lie outside the heap', 2 ** 20, 1.5],
])(
  'a log that an earlier release accepted is applied whole if its values %s',
  (_, size, share) => {
    const events = 'warn the memory of the servers is full';
    expect(run(128, replay(size, share))).toEqual({ status: 0, events, stderr: '' });
  },
  60_000,
);
