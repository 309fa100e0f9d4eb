import { nameOf } from './names.js';
import { leaderOf, membershipOf } from './report.js';
import type { LiveReport } from './report.js';
import type { LiveWords } from './words.en.js';

/** Says whose calls the list of costs covers, and where to find the commands if this node does not run them. */
export function describeCostScope(report: LiveReport, words: LiveWords): string {
  const { self = '', app, costliest = [], nodes, storesRows } = report;
  const sentences = [words.costScope(nameOf(self, report))];
  // A leader without a service has no status, so only its followers can name it.
  const leader = leaderOf(report)?.id ?? nodes.find(({ id }) => id === self)?.status?.leaderId;
  if ((app === undefined ? storesRows : app.replicate === 'rows') && leader !== self) {
    const address = membershipOf(report)?.addresses[leader ?? ''];
    sentences.push(leader === undefined ? words.commandsNeedLeader : words.commandsOn(nameOf(leader, report), address));
  }
  if (costliest.some(({ name }) => name === '$rows')) sentences.push(words.rowsCost);
  return sentences.join(' ');
}
