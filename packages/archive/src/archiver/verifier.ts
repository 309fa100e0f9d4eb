import { type Findings, verifyFiles } from '../files/verify.js';
import type { ArchiveWriter, Tip } from './writer.js';

/** After a verification, the next waits at least this many times as long as it took. */
const PAUSE_FACTOR = 4;

interface Round {
  readonly tip: Tip;
  readonly canceled: AbortController;
  readonly findings: Promise<Findings>;
  tookMs?: number;
}

/**
 * Verifies the archive's files regularly, while the archiver keeps copying the log. If the latest state depends on a bad file, the
 * archiver takes a new backup.
 */
export class Verifier {
  readonly #directory: string;
  readonly #writer: ArchiveWriter;
  readonly #everyMs: number;
  #dueAt: number;
  #round: Round | undefined;
  /** Selects the older backup. It starts with the clock, so that restarts do not repeat the same ones. */
  #turn = Date.now();

  constructor(directory: string, writer: ArchiveWriter, everyMs: number) {
    this.#directory = directory;
    this.#writer = writer;
    this.#everyMs = everyMs;
    this.#dueAt = performance.now() + everyMs;
  }

  /** Starts a round that is due, or passes the findings of one that has ended to the writer. No backup may be in progress. */
  async poll(): Promise<void> {
    const round = this.#round;
    if (round === undefined) return this.#startIfDue();
    if (round.tookMs === undefined) return;
    this.#round = undefined;
    this.#turn++;
    this.#dueAt = performance.now() + Math.max(this.#everyMs, PAUSE_FACTOR * round.tookMs);
    await this.#writer.verified(await round.findings, round.tip);
  }

  /** Call this before a backup, whose expiry would look like a loss of files. The round stays due. */
  async cancel(): Promise<void> {
    const round = this.#round;
    this.#round = undefined;
    round?.canceled.abort();
    await round?.findings.catch(() => 'the next round repeats any error');
  }

  #startIfDue(): void {
    const [{ tip }, startedAt] = [this.#writer, performance.now()];
    if (tip === undefined || startedAt < this.#dueAt) return;
    const canceled = new AbortController();
    const findings = verifyFiles(this.#directory, this.#turn, canceled.signal);
    const round: Round = (this.#round = { tip, canceled, findings });
    const end = (): void => void (round.tookMs = performance.now() - startedAt);
    findings.then(end, end);
  }
}
