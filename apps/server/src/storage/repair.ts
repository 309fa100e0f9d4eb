import { decodeConfiguration, EntryType } from '@raft/core';
import type { Configuration, RecoverPlan, RepairPlan, SnapshotMeta, StorageInspector, StoreIdentity } from '@raft/core';
import { startCommand } from '@raft/cli/internal';
import { exitCodes, UsageError } from '../usage-error.js';
import { describeRange, onlyGroup } from './inspect.js';
import type { Print, StorageOptions } from './options.js';

export async function repair(inspector: StorageInspector, options: StorageOptions, print: Print): Promise<number> {
  const { apply, copyTo, asJson } = options;
  const plan = await inspector.repair({ apply, copyTo });
  if (asJson) await print(JSON.stringify({ ...plan, lost: plan.lost ?? null, copyTo }));
  else for (const line of describeRepair(plan, options)) await print(line);
  return exitCodes.done;
}

function describeRepair(plan: RepairPlan, options: StorageOptions): string[] {
  const left = plan.left.map(
    (what) =>
      `stays damaged: ${what}; in a running cluster the node fetches another's, and a new cluster cannot begin with it`,
  );
  if (plan.steps.length === 0) return left.length > 0 ? left : ['there is nothing to repair'];
  const lines = [...describeSteps(plan, options), ...left];
  if (plan.lost !== undefined)
    lines.push(
      `the log loses ${describeRange(plan.lost)}${plan.lost.to === undefined ? ', however many there were' : ''}`,
    );
  else if (plan.forgets) lines.push('entries after the last one, or a vote, may be lost: the files do not show it');
  lines.push(
    plan.forgets
      ? 'this node may have acknowledged what it has lost: it comes back as one that has lost its storage, does not vote until the ' +
          'cluster has readmitted it, and gets the entries from the others'
      : 'nothing that this node has acknowledged is lost',
  );
  return [...lines, ...ending(plan.applied)];
}

export async function recover(inspector: StorageInspector, options: StorageOptions, print: Print): Promise<number> {
  const { apply, copyTo, asJson, newClusterId } = options;
  const { identity } = inspector;
  if (newClusterId === undefined) {
    throw new UsageError(
      '--new-cluster-id is missing: give the new cluster an id, so that the old nodes are strangers to it',
    );
  }
  const group = onlyGroup((await inspector.verify()).groups, options.directory);
  if (identity === undefined) {
    throw new UsageError(`${options.directory} has no readable identity: it cannot start a cluster`);
  }
  const configuration = await membersOf(inspector, identity.nodeId, group?.snapshot, options);
  const plan = await inspector.recover({ apply, copyTo, clusterId: newClusterId, configuration });
  if (asJson) await print(JSON.stringify({ ...plan, configuration, copyTo }));
  else for (const line of describeRecovery(plan, configuration, options)) await print(line);
  return exitCodes.done;
}

/** Returns the members of `--peers`, or this node alone at its address in the old cluster. */
async function membersOf(
  inspector: StorageInspector,
  nodeId: string,
  snapshot: SnapshotMeta | undefined,
  { peers }: StorageOptions,
): Promise<Configuration> {
  const none = { outgoing: [], learners: [], stores: {}, returning: [] };
  if (peers !== undefined) {
    if (!peers.has(nodeId)) throw new UsageError(`--peers lacks node ${nodeId}, whose data these are: name it too`);
    return { ...none, voters: [...peers.keys()].toSorted(), addresses: Object.fromEntries(peers) };
  }
  let latest = snapshot?.configuration;
  for await (const { type, data } of inspector.entries()) {
    if (type === EntryType.configuration) latest = decodeConfiguration(data);
  }
  const address = latest?.addresses[nodeId];
  return { ...none, voters: [nodeId], addresses: address === undefined ? {} : { [nodeId]: address } };
}

/** Returns the flags for the first start, with a placeholder for unknown addresses. */
function startFlags({ clusterId }: StoreIdentity, { voters, addresses }: Configuration): string {
  const peers = voters.map((id) => `${id}=${addresses[id] ?? 'HOST:PORT'}`).join(',');
  return `--cluster-id ${clusterId} --peers ${peers}`;
}

function describeRecovery(plan: RecoverPlan, configuration: Configuration, options: StorageOptions): string[] {
  const { voters } = configuration;
  const { before, after, commitIndex, lastIndex, entry, applied } = plan;
  const lines = [
    `cluster ${before.clusterId} ends for node ${before.nodeId}; cluster ${after.clusterId} begins with ${voters.length === 1 ? 'it alone' : `the voters ${voters.join(', ')}`}`,
    ...describeSteps(plan, options),
    `entry ${entry.index} of term ${entry.term} has the new membership`,
    `commands up to entry ${commitIndex} were committed, and this node has them`,
  ];
  if (lastIndex > commitIndex) {
    const range = describeRange({ from: commitIndex + 1, to: lastIndex });
    lines.push(`${range} may never have been committed: from now on that counts as committed`);
  }
  lines.push(
    `what other nodes had acknowledged after entry ${lastIndex} IS LOST, and its amount is unknown: ` +
      'compare with the other directories that are left (`storage diff`), and recover the one whose last entry has the ' +
      'latest term, and of several such the one that goes furthest',
    'at the first start, all sessions end and revisions jump ahead, based on the system clock: make sure that it is correct',
    `nodes of cluster ${before.clusterId} can never come back to it: let them join empty, with --join, and \`${startCommand('raft-client')} members add\``,
    `start this one with ${startFlags(after, configuration)}`,
  );
  return [...lines, ...ending(applied)];
}

function describeSteps(
  { steps, applied }: { steps: readonly string[]; applied: boolean },
  options: StorageOptions,
): string[] {
  return [
    ...steps.map((step) => `${applied ? 'done' : 'to do'}: ${step}`),
    `${applied ? 'a copy of what is changed is' : 'a copy of what is changed will be'} in ${options.copyTo}: put back, with new files removed, it is as before`,
  ];
}

function ending(applied: boolean): string[] {
  return applied ? [] : ['nothing was changed: add --apply to do it'];
}
