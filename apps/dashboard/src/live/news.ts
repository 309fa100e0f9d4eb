import { lagOf, leaderOf, membershipOf, reportedLeaderTerm } from './report.js';
import type { LiveNode, LiveReport } from './report.js';
import type { LiveWords } from './words.en.js';

/** Says something in the language of the reader. */
export type Say = (words: LiveWords) => string;

/** Lists what has happened between two reports. */
export function changes(before: LiveReport, after: LiveReport): Say[] {
  const [old, leader] = [leaderOf(before), leaderOf(after)];
  const news = after.nodes.flatMap((node) => {
    const earlier = before.nodes.find(({ id }) => id === node.id);
    const states = [before, after].map(({ local }) => local?.processes[node.id]) as [string, string];
    return earlier === undefined
      ? []
      : [
          ...changesOf(earlier, node, states),
          ...linkChanges(node.id, before, after),
          ...drops(earlier, node, before, after),
        ];
  });
  const term = leader?.status?.term ?? 0;
  if (leader !== undefined && (leader.id !== old?.id || term !== old.status?.term))
    news.push((say) => say.leads(leader.id, term));
  if (leader === undefined && old !== undefined) news.push((say) => say.noLeaderAnyMore(old.id));
  const [members, next] = [membershipOf(before), membershipOf(after)];
  if (members !== undefined && next !== undefined && members.index !== next.index) {
    const { voters, outgoing, learners } = next;
    const name = (ids: readonly string[]): string => ids.join(' ');
    if (outgoing.length > 0) news.push((say) => say.changing(name(outgoing), name(voters)));
    else news.push((say) => say.members(name(voters), name(learners)));
  }
  return news;
}

function changesOf(before: LiveNode, { id, status, isSilent }: LiveNode, [was, is]: [string, string]): Say[] {
  const news: Say[] = [];
  if (was !== is) {
    if (is === 'ended') news.push((say) => say.ended(id));
    else if (is === 'paused') news.push((say) => say.paused(id));
    else news.push((say) => (was === 'paused' ? say.resumed(id) : say.started(id)));
  } else if (isSilent !== before.isSilent && is !== 'paused' && is !== 'ended')
    news.push((say) => (isSilent ? say.silent(id) : say.answers(id)));
  const old = before.status;
  if (old === undefined || status === undefined) return news;
  if (status.role.endsWith('andidate') && !old.role.endsWith('andidate'))
    // A pre-vote is about the next term.
    news.push((say) => say.campaigns(id, status.term + Number(status.role === 'preCandidate')));
  if (status.snapshotIndex > old.snapshotIndex)
    news.push((say) =>
      status.firstIndex > old.lastIndex
        ? say.installed(id, status.snapshotIndex)
        : say.snapshot(id, status.snapshotIndex),
    );
  return news;
}

const isIsolated = (id: string, { local }: LiveReport): boolean => local?.isolated.includes(id) === true;

function linkChanges(id: string, before: LiveReport, after: LiveReport): Say[] {
  if (isIsolated(id, before) === isIsolated(id, after) || after.local?.processes[id] === 'ended') return [];
  return [(say) => (isIsolated(id, after) ? say.isolated(id) : say.reconnected(id))];
}

/** The nodes of `raft-cluster` report what they drop. Of other servers it is known only when a log becomes shorter. */
function drops({ status: old }: LiveNode, { id, status }: LiveNode, before: LiveReport, after: LiveReport): Say[] {
  if (after.local !== undefined) {
    const [was, is] = [before.local?.dropped[id], after.local.dropped[id]];
    return is === undefined || (is.from === was?.from && is.to === was.to)
      ? []
      : [(say) => say.drops(id, is.from, is.to)];
  }
  if (old === undefined || status === undefined) return [];
  // A process that starts again reads its log first.
  const isShorter = status.lastIndex < old.lastIndex && status.term > 0 && old.commitIndex <= status.lastIndex;
  return isShorter ? [(say) => say.drops(id, status.lastIndex + 1, old.lastIndex)] : [];
}

/** Entries that a busy and healthy node may lack, or may have to apply. */
const usualLag = 2000;
/** Milliseconds that a healthy disk takes for a synced write. */
const usualWriteMs = 100;

/** Says what is wrong at present; empty if all is well. */
export function complaints(report: LiveReport): Say[] {
  const leader = leaderOf(report);
  const { voters = [], outgoing = [] } = membershipOf(report) ?? {};
  const isDown = ({ id, isSilent }: LiveNode): boolean =>
    isSilent || (report.local?.processes[id] ?? 'running') !== 'running';
  const downIn = (group: readonly string[]): number =>
    report.nodes.filter(
      (node) => group.includes(node.id) && (isDown(node) || (group.length > 1 && isIsolated(node.id, report))),
    ).length;
  // While the members change, each of both groups needs its majority.
  const stuck = [voters, outgoing].find((group) => group.length > 0 && downIn(group) * 2 >= group.length);
  const all: Say[] = [];
  const isKnown = report.nodes.some(({ status }) => status !== undefined);
  const hasLeader = leader !== undefined || report.nodes.some((node) => reportedLeaderTerm(node, report) !== undefined);
  if (isKnown && voters.length === 0) all.push((say) => say.noCluster());
  else if (stuck !== undefined) all.push((say) => say.noMajority(downIn(stuck), stuck.length));
  else if (isKnown && !hasLeader) all.push((say) => say.noLeader());
  return [...all, ...report.nodes.flatMap((node) => complaintsOf(node, report, isDown(node), leader))];
}

function complaintsOf(node: LiveNode, { local }: LiveReport, isDown: boolean, leader: LiveNode | undefined): Say[] {
  const { id, status, unavailable } = node;
  const all: Say[] = [];
  if (unavailable !== undefined && !isDown) all.push((say) => say.unavailable(id, unavailable));
  const process = local?.processes[id];
  if (isDown)
    all.push((say) =>
      process === 'ended' ? say.isDown(id) : process === 'paused' ? say.isPaused(id) : say.isSilent(id),
    );
  if (local?.isolated.includes(id) === true) all.push((say) => say.isIsolated(id));
  const lag = lagOf(node, leader);
  const getsSnapshot = leader?.status?.peers.some((peer) => peer.id === id && peer.state === 'snapshot') === true;
  if (lag > usualLag || (getsSnapshot && !isDown)) all.push((say) => say.isBehind(id, lag, getsSnapshot && !isDown));
  if (isDown || status === undefined) return all;
  const { writeMs = 0, commitIndex, appliedIndex } = status;
  if (status.removed) all.push((say) => say.isRemoved(id));
  if (status.diskFull) all.push((say) => say.diskFull(id));
  else if (writeMs > usualWriteMs) all.push((say) => say.slowDisk(id, Math.round(writeMs)));
  else if (!status.healthy) all.push((say) => say.unhealthy(id));
  if (commitIndex - appliedIndex > usualLag) all.push((say) => say.applies(id, commitIndex - appliedIndex));
  return all;
}
