import type { ClusterView } from '@raft/testkit';
import { configurationOf } from '../picture/layout.js';
import type { Selection } from '../picture/selection.js';
import { MAX_NODES } from './link.js';
import type { UiWords } from '../words/ui.en.js';

/** An action that the user can take: the key of its button label, and the scenario script line that performs it. */
export interface Action {
  readonly name: keyof UiWords['actions'];
  readonly line: string;
}

/** Returns the actions available for the current selection. */
export function actionsFor(view: ClusterView, selection: Selection | undefined): Action[] {
  if (selection === undefined) return forAll(view);
  if (selection.type === 'node') return forNode(view, selection.id);
  if (selection.type === 'message') return forMessage(view, selection.id);
  const { a, b } = selection;
  const links = `${a}->${b} ${b}->${a}`;
  const isCut = links.split(' ').some((link) => view.cuts.includes(link));
  return [isCut ? { name: 'heal', line: `heal ${links}` } : { name: 'cut', line: `cut ${links}` }];
}

/** Returns the cluster-wide actions: partition the network into groups of adjacent nodes, or heal it. */
function forAll({ nodes, cuts }: ClusterView): Action[] {
  if (cuts.length > 0) return [{ name: 'healAll', line: 'heal' }];
  const ids = nodes.map(({ id }) => id);
  const split = (parts: number): string => {
    const ends = Array.from({ length: parts + 1 }, (_, part) => Math.ceil((part * ids.length) / parts));
    return splitLine(
      ids,
      ends.slice(1).map((end, part) => end - (ends[part] ?? 0)),
    );
  };
  return [
    ...(nodes.length > 2 ? [{ name: 'splitInTwo', line: split(2) } as const] : []),
    ...(nodes.length > 5 ? [{ name: 'splitInThree', line: split(3) } as const] : []),
  ];
}

function forNode(view: ClusterView, id: string): Action[] {
  const node = view.nodes.find((one) => one.id === id);
  if (node === undefined) return [];
  const links = view.nodes.flatMap((one) => (one.id === id ? [] : [`${id}->${one.id}`, `${one.id}->${id}`]));
  const isCutOff = links.length > 0 && links.every((link) => view.cuts.includes(link));
  const connection: Action = isCutOff
    ? { name: 'reconnect', line: `heal ${id}` }
    : { name: 'cutOff', line: `cut ${id}` };
  if (node.state === 'down') return [{ name: 'restart', line: `restart ${id}` }, connection];
  if (node.state === 'paused')
    return [{ name: 'wake', line: `wake ${id}` }, { name: 'crash', line: `crash ${id}` }, connection];
  const leader = latestLeader(view);
  const { voters, learners, outgoing } = configurationOf(view.nodes);
  const isMember = [...voters, ...learners, ...outgoing].includes(id);
  return [
    // A follower that knows the leader forwards the command to it.
    ...(node.role === 'leader' || node.leaderId === undefined
      ? [{ name: 'write', line: `propose ${id} ${nextCommand(view)}` } as const]
      : [{ name: 'write', line: `forward ${id} ${nextCommand(view)}` } as const]),
    { name: 'read', line: `read ${id} r${view.reads.length + 1}` },
    { name: 'crash', line: `crash ${id}` },
    connection,
    { name: 'pause', line: `pause ${id}` },
    ...(leader === undefined || leader === id || !voters.includes(id)
      ? []
      : [{ name: 'lead', line: `transfer ${leader} ${id}` } as const]),
    ...(leader === undefined
      ? []
      : isMember
        ? [{ name: 'remove', line: `change ${leader} remove ${id}` } as const]
        : [{ name: 'add', line: `change ${leader} add ${id}` } as const]),
    ...(node.appliedIndex > node.compactedTo ? [{ name: 'snapshot', line: `snapshot ${id}` } as const] : []),
  ];
}

/** Scripts identify a message by its link, its kind, and its position among the messages that match both. */
function forMessage({ messages, parked }: ClusterView, id: number): Action[] {
  const line = (among: ClusterView['messages'], verb: string): string => {
    const found = among.find((one) => one.id === id);
    if (found === undefined) return '';
    const { kind, message } = found;
    const alike = among.filter(
      (one) => one.kind === kind && one.message.from === message.from && one.message.to === message.to,
    );
    return `${verb} ${message.from}->${message.to} ${kind} ${alike.indexOf(found) + 1}`;
  };
  if (parked.some((one) => one.id === id)) return [{ name: 'unpark', line: line(parked, 'unpark') }];
  if (!messages.some((one) => one.id === id)) return [];
  return [
    { name: 'deliver', line: line(messages, 'deliver') },
    { name: 'drop', line: line(messages, 'drop') },
    { name: 'park', line: line(messages, 'park') },
    { name: 'copy', line: line(messages, 'copy') },
  ];
}

function latestLeader({ nodes }: ClusterView): string | undefined {
  const leaders = nodes.filter(({ role, state }) => role === 'leader' && state === 'up');
  return leaders.toSorted((a, b) => b.term - a.term)[0]?.id;
}

/** Picks a name for a new command: a letter that is in no log yet, or a number once the letters run out. */
function nextCommand({ nodes }: ClusterView): string {
  const used = new Set(nodes.flatMap(({ log }) => log.map(({ text }) => text)));
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('');
  return letters.find((letter) => !used.has(letter)) ?? String(Math.max(...nodes.map(({ log }) => log.length)));
}

/** Returns a `split` line that partitions adjacent nodes into groups of the given sizes. */
function splitLine(ids: readonly string[], sizes: readonly number[]): string {
  let next = 0;
  return `split ${sizes.map((size) => ids.slice(next, (next += size)).join(',')).join(' ')}`;
}

/** Parses group sizes such as `3-3-3` or `5`. Returns undefined if the text is invalid or has too many nodes. */
export function groupsIn(text: string): number[] | undefined {
  const sizes = text
    .trim()
    .replaceAll(/\s+/g, ' ')
    .split(/ ?[-–—,+] ?| /)
    .map(Number);
  const nodes = sizes.reduce((sum, size) => sum + size, 0);
  return sizes.every((size) => Number.isInteger(size) && size > 0) && nodes <= MAX_NODES ? sizes : undefined;
}

/**
 * Builds the script for a custom cluster. A single group gets up to two spare nodes that can be added later. With
 * several groups, the script elects a leader and then partitions the network.
 */
export function customScript(groups: readonly number[], seed: number): string {
  const nodes = groups.reduce((sum, size) => sum + size, 0);
  const ids = Array.from({ length: Math.min(nodes + 2, MAX_NODES) }, (_, place) => String(place + 1));
  const setup = [`seed ${seed}`, `voters ${ids.slice(0, nodes).join(' ')}`];
  if (groups.length > 1) return [...setup, 'run 200', splitLine(ids, groups)].join('\n');
  return [...setup, ...(nodes < ids.length ? [`spares ${ids.slice(nodes).join(' ')}`] : [])].join('\n');
}
