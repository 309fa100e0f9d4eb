import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { measure } from 'mitata';
import { build as bundle } from 'rolldown';
import { checkoutsOf, differenceOf } from './harness/compare.mjs';
import { buildFlag, count, text, toggle, UsageError } from './harness/flags.mjs';
import { importFrom, root } from './harness/processes.mjs';
import { failuresOf, median } from './harness/report.mjs';

/** @import { Entry, Message } from '@raft/core' */

export const description = `Runs the Raft core, the message codec and the log encoder on batches of 64 entries of 256 bytes. Reports
the time and the heap allocation per entry, and the time relative to a fixed reference loop, which depends less on the
machine. With --against, fails if the relative time or the allocation has grown by 30% or more.`;

export const flags = {
  rounds: count(30, 'rounds of 100 samples'),
  build: buildFlag,
  against: text('COMMIT|DIRECTORY', 'compare with a commit or a built checkout, and with a control of this build'),
  'no-times': toggle('compare only the allocation, for busy machines'),
};

const maxGrowth = 1.3;
/** The log's allocation varies between 10 and 12 bytes from run to run. */
const noiseBytes = 2;

const batchSize = 64;
const warmUpCalls = 3000;
/** Time single calls and use the fastest: other load on the machine can only make a sample longer. */
const sampling = { min_samples: 100, max_samples: 100, batch_threshold: 0, gc: false };

const data = new Uint8Array(256).fill(7);
/** @type {Entry[]} */
const entries = Array.from({ length: batchSize }, (_, offset) => ({ index: offset + 1, term: 1, type: 1, data }));

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ rounds, build = root, against, 'no-times': isUntimed }, directory) {
  if (against === undefined) return measureBuild(build, rounds);
  if (against.includes(',')) throw new UsageError('--against takes one commit or directory in this benchmark');
  const [, , earlier] = checkoutsOf(against, directory).values();
  const results = compareBuilds(earlier, build, rounds, !isUntimed);
  const failures = results.flatMap(({ name, timeGrowth, bytesGrowth }) =>
    failuresOf({
      [`${name} takes ${timeGrowth.toFixed(2)} times as long`]: !isUntimed && timeGrowth >= maxGrowth,
      [`${name} allocates ${bytesGrowth.toFixed(2)} times as much`]: bytesGrowth >= maxGrowth,
    }),
  );
  return { results, failures };
}

/**
 * Measures both builds on this machine, because relative times vary by up to 50% between CPUs. Each measurement has a
 * new process, so that the builds do not share optimized code.
 * @param {string} earlier
 * @param {string} build
 * @param {number} rounds
 * @param {boolean} hasControl
 */
function compareBuilds(earlier, build, rounds, hasControl) {
  /** @type {(checkout: string) => Awaited<ReturnType<typeof measureBuild>>['results']} */
  const measureInChild = (checkout) => {
    const args = [join(root, 'bench/main.mjs'), 'micro', '--json', '--build', checkout, '--rounds', `${rounds}`];
    return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })).results;
  };
  const pairs = Array.from({ length: 3 }, () => ({
    before: measureInChild(earlier),
    now: measureInChild(build),
    control: hasControl ? measureInChild(build) : [],
  }));
  /** @type {(side: keyof (typeof pairs)[0], at: number) => number[]} */
  const times = (side, at) => pairs.map((pair) => pair[side][at].ratio);
  return pairs[0].now.map(({ name }, at) => ({
    name,
    timeGrowth: median(pairs.map(({ before, now }) => now[at].ratio / before[at].ratio)),
    ...(hasControl && { timeDifference: differenceOf(times('now', at), times('control', at), times('before', at)) }),
    bytesGrowth: median(pairs.map(({ before, now }) => now[at].bytes / (before[at].bytes + noiseBytes))),
  }));
}

/**
 * @param {string} build
 * @param {number} rounds
 */
async function measureBuild(build, rounds) {
  const subjects = { core: await coreSubject(build), codec: await codecSubject(build), log: await logSubject(build) };
  const all = Object.entries({ reference, ...subjects });
  const fastestNs = Object.fromEntries(all.map(([name]) => [name, Infinity]));
  for (const [, subject] of all) for (let call = 0; call < warmUpCalls; call++) subject();
  for (let round = 0; round < rounds; round++) {
    for (const [name, subject] of all)
      fastestNs[name] = Math.min(fastestNs[name], (await measure(subject, { ...sampling })).min);
  }
  const results = Object.entries(subjects).map(([name, subject]) => ({
    name,
    ratio: fastestNs[name] / fastestNs.reference,
    ns: fastestNs[name] / batchSize,
    bytes: Math.round(allocatedBytes(subject) / batchSize),
  }));
  return { results };
}

/** A baseline with the same kind of work as the subjects: small allocations, map lookups, copies and checksums. */
function reference() {
  const copy = new Uint8Array(batchSize * data.length);
  const seen = new Map();
  for (const entry of entries) {
    copy.set(entry.data, (entry.index - 1) * data.length);
    seen.set(entry.index, { ...entry, index: entry.index + 1 });
  }
  let checksum = crc32(copy);
  for (const { index } of entries) checksum += seen.get(index).index;
  if (checksum === 0) throw new Error('unexpected checksum');
}

/**
 * Each call steps three Raft cores, whose messages and writes complete one step later, and proposes one batch.
 * @param {string} checkout
 */
async function coreSubject(checkout) {
  /** @type {typeof import('@raft/core/consensus')} */
  const { Raft } = await importFrom('@raft/core/consensus', checkout);
  const voters = ['a', 'b', 'c'];
  let seed = 1;
  const options = {
    heartbeatIntervalMs: 50,
    electionTimeoutMs: { min: 500, max: 1000 },
    preVote: true,
    checkQuorum: true,
    commitNoticeDelayMs: 3,
    maxMessageBytes: 2 ** 20,
    maxInflightMessages: 64,
    maxInflightBytes: 2 ** 24,
    maxUncommittedBytes: 2 ** 24,
    cacheBytes: 2 ** 20,
    retainedEntries: 1000,
    retainedBytes: 2 ** 24,
    maxClockDrift: 0.1,
    priority: 1,
    quiesce: false,
    diskRetryMs: 1000,
    storeId: '',
    random: () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647,
  };
  const configuration = { voters, outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const initial = {
    hardState: { term: 1, votedFor: undefined, commitIndex: 1 },
    firstIndex: 2,
    lastIndex: 1,
    terms: [{ index: 1, term: 1 }],
    configurations: [{ index: 1, configuration }],
  };
  const members = voters.map((id) => ({
    raft: new Raft({ ...options, id }, initial, 0),
    inbox: /** @type {Message[]} */ ([]),
    written: 0,
  }));
  let now = 0;
  const step = () => {
    for (const member of members) {
      const { raft } = member;
      raft.wake(now);
      for (const message of member.inbox.splice(0)) raft.receive(message, now);
      if (member.written > 0) raft.persisted(member.written, now);
      if (now >= raft.deadline) raft.tick(now);
      if (raft.role === 'leader')
        for (let i = 0; i < batchSize && raft.refusal(data.length) === undefined; i++) raft.propose(data, now);
      const { messages, write } = raft.flush(now);
      member.written = write?.sequence ?? 0;
      for (const message of messages) members[voters.indexOf(message.to)].inbox.push(message);
    }
    now++;
  };
  while (!members.some(({ raft }) => raft.role === 'leader')) step();
  return step;
}

/** @param {string} checkout */
async function codecSubject(checkout) {
  /** @type {typeof import('@raft/proto')} */
  const { decodeEnvelope, encodeEnvelope } = await importFrom('@raft/proto', checkout);
  /** @type {Message} */
  const message = {
    type: 'appendEntries',
    from: '1',
    to: '2',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    round: 1,
    entries,
    quiesce: false,
  };
  return () => decodeEnvelope(encodeEnvelope('group', [message]));
}

/** @param {string} checkout */
async function logSubject(checkout) {
  // No entry point exposes the encoder without file I/O. The type import makes `pnpm check` fail if the file moves.
  /** @type {typeof import('../packages/storage-file/src/append/write-encoder.js')} */
  const { batchBytesBound, WriteEncoder } = await importSource(
    resolve(checkout, 'packages/storage-file/src/append/write-encoder.ts'),
  );
  const encoder = new WriteEncoder(7);
  return () => {
    encoder.begin(1, 0, 0);
    encoder.batch(new Uint8Array(8), entries, 1, batchBytesBound(8, entries));
  };
}

/**
 * Compiles and imports a source file that the published bundles do not export.
 * @param {string} input
 */
async function importSource(input) {
  const { output } = await bundle({
    input,
    platform: 'node',
    resolve: { conditionNames: ['@raft/source', 'import', 'default'], extensionAlias: { '.js': ['.ts', '.js'] } },
    write: false,
  });
  return import(`data:text/javascript,${encodeURIComponent(output[0].code)}`);
}

/**
 * The heap growth per call. The median discards the samples that include a garbage collection.
 * @param {() => unknown} subject
 */
function allocatedBytes(subject) {
  const calls = 20;
  const samples = Array.from({ length: 50 }, () => {
    const before = process.memoryUsage().heapUsed;
    for (let call = 0; call < calls; call++) subject();
    return (process.memoryUsage().heapUsed - before) / calls;
  });
  return median(samples);
}
