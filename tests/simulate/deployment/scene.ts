import type { LogIndex, NodeId, NodeStatus } from '@raft/core';
import type { KvStateMachine } from '@raft/kv';
import type { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import type { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { HostedApp } from './app-machine.js';
import type { Bounds } from './checks/bounds.js';
import type { Host, Listener } from './platform/network.js';
import type { DeploymentProfile } from './profile.js';

/** An `Instance` as the clients and checks see it. */
export interface Replica extends Host {
  readonly id: NodeId;
  readonly options: { readonly disk: NodeDisk; readonly isForeign?: boolean };
  readonly state: 'starting' | 'ready' | 'stopping' | 'down';
  readonly startedAt: number;
  readonly leaves: boolean;
  readonly view: Pick<NodeStatus, 'role' | 'term' | 'leaderId'>;
  readonly knowsLeaderSince: number;
  readonly status: NodeStatus | undefined;
  readonly store: KvStateMachine | undefined;
  readonly app: HostedApp;
  readonly transport: Listener | undefined;
}

/** The `World` as its parts see it. */
export interface Scene {
  readonly agenda: EventQueue;
  readonly profile: DeploymentProfile;
  readonly bounds: Bounds;
  readonly ephemeral: boolean;
  readonly isPlanned: boolean;
  readonly instances: readonly Replica[];
  readonly running: readonly Replica[];
  readonly clusters: { maySplit: boolean; latest: { at: number; index: LogIndex; isFirst: boolean } };
  readonly leadership: { electedAt: number; disruptedUntil: number; update(): void };
  readonly data: { begin(key: string): (revision: LogIndex) => void; continueFrom(survivors: Replica[]): void };
  count(name: string): void;
  note(text: string): void;
  check(condition: boolean, message: () => string): void;
}
