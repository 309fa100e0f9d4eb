import type { Address, Clock, LogLevel, NodeId, Random, RaftNode } from '@raft/core';
import type { MembershipControl } from '@raft/core/internal';
import type { ResolvedSettings, Scratch } from './api.js';
import type { Timing } from './timing.js';

/** The dependencies and settings that all parts of the autopilot share. */
export interface Context {
  readonly id: NodeId;
  readonly address: Address;
  readonly label: string;
  readonly node: Pick<RaftNode<never, unknown, never, unknown>, 'barrier' | 'on' | 'transferLeadership'>;
  readonly control: MembershipControl;
  readonly settings: ResolvedSettings;
  readonly ephemeral: boolean;
  readonly scratch: Scratch | undefined;
  readonly timing: Timing;
  readonly clock: Clock;
  readonly random: Random;
  readonly randomId: () => number;
  readonly log: (level: LogLevel, event: string, message: string, fields?: object) => void;
  /** Schedules a step, because something has changed. */
  readonly wake: () => void;
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
