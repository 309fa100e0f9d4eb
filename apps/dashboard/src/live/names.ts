import { membershipOf } from './report.js';
import type { LiveReport } from './report.js';

/** Names a member by its host. Members with the same label are told apart by their ports, or else by their ids. */
export function nameOf(id: string, report: LiveReport): string {
  const addresses = membershipOf(report)?.addresses ?? {};
  const hostOf = (member: string): string => (addresses[member] ?? '').replace(/:\d+$/, '');
  const portOf = (member: string): string => (addresses[member] ?? '').slice(hostOf(member).length);
  const label = report.nodes.find((node) => node.id === id)?.label;
  const others = report.nodes.filter((node) => node.id !== id);
  if (label === undefined) {
    // Without discovery, the operator has chosen the id, and the host adds nothing if all members share it.
    const host = hostOf(id);
    return host === '' || host === id || others.every((node) => hostOf(node.id) === host) ? id : `${id} (${host})`;
  }
  const namesakes = others.filter((node) => node.label === label);
  if (namesakes.length === 0) return label;
  return namesakes.some((node) => portOf(node.id) === portOf(id)) ? `${label} (${id})` : label + portOf(id);
}
