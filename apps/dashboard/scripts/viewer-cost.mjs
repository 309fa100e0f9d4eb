// node apps/dashboard/scripts/viewer-cost.mjs [SECONDS]
// What a viewer of its page costs the leader of three built servers, idle and under load. Prints medians of three turns
// of so many seconds each (default 10). Needs /proc. The variables of raft-cluster apply, such as RAFT_CLUSTER_BASE_PORT.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const seconds = Number(process.argv[2] ?? 10);
if (!(seconds > 0)) {
  console.error(`"${process.argv[2]}" is no number of seconds: give one such as 10`);
  process.exit(2);
}

const directory = mkdtempSync(join(tmpdir(), 'raft-viewer-'));
const program = join(import.meta.dirname, '../../server/dist/cluster.js');
const cluster = spawn(process.execPath, [program, '--data', directory], { stdio: ['ignore', 'pipe', 'inherit'] });
const ended = once(cluster, 'exit');
try {
  const started = await Promise.race([readSummary(), ended.then(() => undefined)]);
  // The cluster has said why it cannot start.
  if (started === undefined) process.exitCode = 1;
  else for (const writes of [0, 500]) await compare(started, writes);
} finally {
  cluster.kill();
  await ended;
  rmSync(directory, { recursive: true });
}

async function readSummary() {
  let text = '';
  return new Promise((resolve) => {
    cluster.stdout.on('data', (chunk) => {
      text += chunk;
      const found = /leader +process (?<pid>\d+) +(?<leader>\S+)\/status[^]*look: (?<page>\S+)\n/.exec(text);
      if (found !== null) resolve(found.groups);
    });
  });
}

async function compare({ pid, leader, page }, writes) {
  await fetch(`${page}/load?writes=${writes}`, { method: 'POST' });
  const [alone, viewed] = [[], []];
  // The first turn loads and compiles the code.
  await percentWithViewer(pid, leader);
  for (let turn = 0; turn < 3; turn++) {
    alone.push(await percent(pid));
    viewed.push(await percentWithViewer(pid, leader));
  }
  const { role } = await (await fetch(`${leader}/status`)).json();
  const median = (three) => three.toSorted((a, b) => a - b)[1].toFixed(1);
  console.log(`${role}, ${writes} writes/s: ${median(alone)} % of a core alone, ${median(viewed)} % with a viewer`);
}

async function percentWithViewer(pid, address) {
  const [events] = await once(get(`${address}/events`), 'response');
  if (events.statusCode !== 200) throw new Error(`${address}/events answers ${events.statusCode}`);
  events.resume();
  return percent(pid).finally(() => events.destroy());
}

async function percent(pid) {
  const before = ticks(pid);
  await sleep(seconds * 1000);
  return (ticks(pid) - before) / seconds;
}

/** Processor time in hundredths of a second. */
function ticks(pid) {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 13);
  return Number(user) + Number(system);
}
