import { EntryType } from '../../types.js';
import { appendEntry, validateProposal } from '../leader.js';
import type { RaftState } from '../state.js';

/** Appends a receipt (`node/receipts`). Returns false if this node cannot append entries now. */
export function appendReceipt(state: RaftState, data: Uint8Array): boolean {
  // Steady overload must not suppress the receipts. The commands that they cover limit their size.
  if (!state.isLeader() || (validateProposal(state, 0) ?? 'overloaded') !== 'overloaded') return false;
  // A receipt is not a call. If it counted as one, a group that is rarely used would seem to be in steady use, and stay awake.
  const { calledAt } = state.leader;
  state.leader.calledAt = state.now;
  appendEntry(state, EntryType.empty, data);
  state.leader.calledAt = calledAt;
  return true;
}
