import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

/**
 * Runs `steps` in a process with the given heap limit. `fill` cycles through the given value sizes until a write is
 * rejected.
 */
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
  ['that fit two to a page', '88_000'],
  ['that fit one to a page', '131_000'],
  ['of mixed sizes that leave pages half empty', '125_000, 10_000'],
  ['that Node keeps outside the heap', '2 ** 20'],
])(
  'values %s cause a warning and then a rejection, and deleting them frees memory',
  (_, sizes) => {
    expect(run(128, `await fill(${sizes}); await deleteEvery(2); await fill(${sizes});`)).toEqual(twice);
  },
  60_000,
);

it('reuses the gaps left by deleted small values for large ones', () => {
  expect(run(512, 'await fill(4000); await deleteEvery(2); await fill(88_000);')).toEqual(twice);
}, 60_000);

it('counts deleted values until the snapshot that retains them has been read', () => {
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

/** Writes and then overwrites values without admission checks, as in a log replay. Prints the resulting error. */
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
  ['fill pages efficiently', 120_000, 0.7],
  ['fill pages poorly', 88_000, 0.55],
  ['are stored outside the heap', 2 ** 20, 1.5],
])(
  'replays a whole log that an earlier release accepted if its values %s',
  (_, size, share) => {
    const events = 'warn memory is full on the servers';
    expect(run(128, replay(size, share))).toEqual({ status: 0, events, stderr: '' });
  },
  60_000,
);
