import { join, resolve } from 'node:path';
import { commandFor, shellQuote } from '@raft/cli/internal';
import { dataFolder } from './layout.js';
import type { Election, ClusterMember } from './leader.js';
import { tlsArguments } from './node-process.js';
import type { NodeProcess } from './node-process.js';
import type { ClusterOptions } from './options.js';
import type { ClusterState } from './state.js';

/** Durations of a write and a read, in milliseconds. */
export interface Times {
  readonly writeMs: number;
  readonly readMs: number;
}

/** The results of the startup checks. */
export interface Started extends Election {
  readonly times: Times;
}

/** Returns the lines of the startup summary. */
export function describeCluster(
  layout: ClusterState,
  options: ClusterOptions,
  nodes: readonly NodeProcess[],
  { leaderId, term, members, times }: Started,
  page: string,
): string[] {
  const roles = new Map(members.map(({ id, role }) => [id, role]));
  const rows = nodes.map(({ node, identity }) => [
    `node ${node.id}`,
    node.address,
    roles.get(node.id) ?? 'removed',
    `process ${identity.pid}`,
    `http://${node.http}/status`,
  ]);
  for (const { id, address, role } of members)
    if (!nodes.some(({ node }) => node.id === id)) rows.push([`node ${id}`, address, role, 'not managed']);
  const storage = options.durable
    ? `${layout.storage} in ${join(options.directory, dataFolder(options))}`
    : `${layout.storage} (data is lost on shutdown)`;
  return [
    `${layout.nodes.length} ${layout.nodes.length === 1 ? 'node' : 'nodes'}, transport ${layout.transport}${layout.tls ? ' with TLS' : ''}, storage ${storage}`,
    ...alignColumns(rows),
    `node ${leaderId} is the leader in term ${term}; a test key was written in ${ms(times.writeMs)} and read in ${ms(times.readMs)}`,
    `look: http://${page}`,
    ...hints(layout, options, members),
  ];
}

/** Returns suggested next commands, matching the way this command was invoked. */
function hints(layout: ClusterState, options: ClusterOptions, members: readonly ClusterMember[]): string[] {
  const start = { env: process.env, file: process.argv[1] ?? '', directory: process.cwd() };
  const client = commandFor('raft-client', start);
  const stop = commandFor('raft-cluster stop', start);
  // Both commands find a cluster in the default directory without flags.
  const isDefault = options.directory === resolve('.raft-cluster');
  const peers = members.map(({ address }) => address).join(',');
  const flags = ['--transport', layout.transport, '--peers', peers, ...tlsArguments(layout.tls)];
  const where = isDefault ? '' : ` ${flags.map((flag) => shellQuote(flag)).join(' ')}`;
  const data = isDefault ? '' : ` --data ${shellQuote(options.directory)}`;
  return [
    `try: ${client} set mykey "hello raft"${where}`,
    `     ${client} get mykey${where}`,
    options.detach ? `stop with: ${stop}${data}` : `stop with Ctrl-C, or with: ${stop}${data}`,
  ];
}

function ms(value: number): string {
  return `${value.toFixed(1)} ms`;
}

export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, at) => void (widths[at] = Math.max(widths[at] ?? 0, cell.length)));
  return rows.map((row) => `  ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ')}`.trimEnd());
}
