// node packages/core/bench/consensus.mjs [--batch 4] [DIST]     after pnpm build; DIST: packages/core/dist of another commit, to be compared with
// How many commands three consensus instances commit in a second, without disks, network or state machines; --batch of them in each turn.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { startCluster } from './cluster.mjs';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { batch: { type: 'string', default: '4' } },
});
const TURNS = 100;
const COMMANDS_PER_TURN = Number(values.batch);
const ROUNDS = Math.ceil(12_000 / (3 + COMMANDS_PER_TURN));

const load = async (dist) => (await import(pathToFileURL(resolve(dist, 'consensus/index.js')).href)).Raft;

/** Milliseconds for each committed command, over TURNS turns of a leader under load. */
function measure(Raft) {
  const { turn, commitIndex } = startCluster(Raft, COMMANDS_PER_TURN);
  const committedBefore = commitIndex();
  const before = performance.now();
  for (let i = 0; i < TURNS; i++) turn();
  const took = performance.now() - before;
  const committed = commitIndex() - committedBefore;
  if (committed < (TURNS - 10) * COMMANDS_PER_TURN) throw new Error(`only ${committed} commands were committed`);
  return took / committed;
}

const median = (times) => times.toSorted((a, b) => a - b)[times.length >> 1];
const mean = (times) => times.reduce((sum, time) => sum + time) / times.length;

const versions = [resolve(import.meta.dirname, '../dist'), ...positionals.slice(0, 1)];
const rafts = await Promise.all(versions.map(load));
const times = rafts.map(() => []);
for (let round = 0; round < ROUNDS; round++) {
  // The versions take turns, and each is first in turn.
  const order = round % 2 === 0 ? rafts : rafts.toReversed();
  for (const Raft of order) times[rafts.indexOf(Raft)].push(measure(Raft));
}
const [present, other] = times.map(median);
// A median would leave out the collections of garbage.
console.log(`${Math.round(1000 / mean(times[0]))} commands a second`);
if (other !== undefined) console.log(`speed compared with the other commit: ${(other / present).toFixed(3)}`);
