import type { ClusterView, NodeView } from '@raft/testkit';
import { membersOf, membershipOf, reportedLeaderTerm } from './report.js';
import type { LiveNode, LiveReport } from './report.js';

/** With more nodes than this, labels overlap, so the diagram leaves out the learners. */
const maxDrawnNodes = 9;

/** Converts a report to the playground's `ClusterView`. Messages are too many to draw, so `flows.ts` groups them. */
export function viewOf(report: LiveReport): ClusterView {
  const { voters = [], outgoing = [], learners = [] } = membershipOf(report) ?? {};
  const cuts = (report.local?.isolated ?? []).flatMap((one) =>
    report.nodes.flatMap(({ id }) => (id === one ? [] : [`${one}->${id}`, `${id}->${one}`])),
  );
  const drawn =
    report.nodes.length > maxDrawnNodes
      ? membersOf(report).flatMap(({ node, role }) => (role === 'learner' ? [] : [node]))
      : report.nodes;
  return {
    now: 0,
    nodes: drawn.map((node) => viewNode(node, report, { voters, outgoing, learners })),
    messages: [],
    parked: [],
    lost: [],
    cuts,
    reads: [],
    refusal: undefined,
  };
}

function viewNode(node: LiveNode, report: LiveReport, configuration: NodeView['configuration']): NodeView {
  const { id, status, isSilent } = node;
  const leaderTerm = reportedLeaderTerm(node, report);
  const { role = leaderTerm === undefined ? 'follower' : 'leader', term = leaderTerm ?? 0 } = status ?? {};
  const { commitIndex = 0, appliedIndex = 0, firstIndex = 1, diskFull } = status ?? {};
  const process = report.local?.processes[id];
  return {
    id,
    state: process === 'paused' ? 'paused' : isSilent || process === 'ended' ? 'down' : 'up',
    disk: diskFull === true ? 'full' : 'works',
    role: role === 'learner' ? 'follower' : role,
    term,
    votedFor: status?.votedFor,
    leaderId: status?.leaderId,
    commitIndex,
    appliedIndex,
    configuration,
    compactedTo: firstIndex - 1,
    log: [],
    followers: [],
    deadline: undefined,
  };
}
