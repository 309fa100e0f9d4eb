import type { Address, LogIndex, MemberStatus, NodeId, Term } from '@raft/core';
import { maxZoneLength } from '@raft/core/internal';
import { DecodeError, kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { encodeResponse, errorFrom, protoRequest } from '@raft/service/internal';

// Instances use a single request, in which both sides describe themselves. kv.proto documents the fields.

export type RunState = 'running' | 'stopping' | 'stopped';

export interface Report {
  readonly id: NodeId;
  readonly address: Address;
  readonly storeId: string;
  readonly commandVersion: number;
  readonly incarnation: number;
  readonly sequence: number;
  readonly clusterUuid: string;
  readonly hasLog: boolean;
  readonly term: Term;
  readonly leaderAddress: Address;
  readonly state: RunState;
  readonly leaves: boolean;
  readonly isUrgent: boolean;
  readonly view: NodeId[];
  readonly viewId: number;
  readonly formation: Formation | null;
  readonly confirmed: NodeId[];
  readonly roster: Roster | null;
  readonly isDraining: boolean;
  readonly willLeave: boolean;
  readonly mayReturn: boolean;
  readonly hasDirectory: boolean;
  readonly discovered: Address[];
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly predecessor: string;
  readonly label: string;
  readonly healedFrom: string[];
  readonly removed: Address[];
  readonly stopsFirst: boolean;
  readonly backupId: number;
  readonly zone: string;
}

export interface Formation {
  readonly clusterUuid: string;
  readonly index: LogIndex;
  readonly commandVersion: number;
  readonly founders: Founder[];
  readonly predecessor: string;
  readonly heals: boolean;
}

interface Founder {
  readonly id: NodeId;
  readonly address: Address;
  readonly viewId: number;
  readonly isVoter: boolean;
}

export interface Roster {
  readonly index: LogIndex;
  readonly members: RosterEntry[];
  readonly otherClusters: number;
  readonly hasJoined: boolean;
  readonly mayStop: boolean;
  readonly refusal: string;
}

export interface RosterEntry {
  readonly id: NodeId;
  readonly address: Address;
  readonly role: MemberStatus['role'];
  readonly state: RunState;
  readonly isAutomatic: boolean;
  readonly lastContactMs: number | null;
  readonly hasDirectory: boolean;
  readonly label: string;
  readonly stopsFirst: boolean;
  readonly zone: string;
}

/** Labels are kept short, because every roster includes the labels of all members. */
const maxLabelLength = 64;

/** Counts code points, so that no surrogate pair is split. */
export function truncateLabel(label: string): string {
  return label.length <= maxLabelLength
    ? label
    : Array.from(label.slice(0, 2 * maxLabelLength))
        .slice(0, maxLabelLength)
        .join('');
}

/** Whether an ephemeral instance has stopped and given up its membership, so that it will not return as a voter. */
export const isGoneForGood = ({ state, leaves, hasDirectory }: Report): boolean =>
  state === 'stopped' && leaves && !hasDirectory;

export function encodeReportRequest(report: Report, timeoutMs: number): Uint8Array {
  return protoRequest({ autopilot: report })({ timeoutMs });
}

export function encodeReportResponse(report: Report): Uint8Array {
  return encodeResponse({ autopilot: report });
}

/** Decodes the body of a request. Throws {@link DecodeError}. */
export function decodeReport(body: Uint8Array): Report {
  return checked(decodeMessage(kvV1.InstanceReport, body, 'instance report'));
}

/** Throws the server's error, or {@link DecodeError}. */
export function decodeReportResponse(bytes: Uint8Array): Report {
  const { autopilot, error } = decodeMessage(kvV1.Response, bytes, 'response');
  if (error) throw errorFrom(error).error;
  return checked(autopilot);
}

/** The generated classes supply a default for every missing field. */
function checked(report: kvV1.InstanceReport.$Properties | null | undefined): Report {
  if (!report?.id || !report.address) throw new DecodeError('malformed instance report: missing id or address');
  for (const one of [report, ...(report.roster?.members ?? [])]) {
    one.label = truncateLabel(one.label ?? '');
    one.zone = (one.zone ?? '').slice(0, maxZoneLength);
  }
  return report as Report;
}
