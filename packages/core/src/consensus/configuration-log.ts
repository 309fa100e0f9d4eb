import type { Configuration, LogIndex } from '../types.js';
import { emptyConfiguration, withMemberRecords } from './configuration.js';
import type { ConfigurationAt } from './options.js';

const none: ConfigurationAt = { index: 0, configuration: emptyConfiguration };

/** The configurations in the log, oldest first. The latest is in effect even if it is uncommitted (section 6). */
export class ConfigurationLog {
  readonly #entries: ConfigurationAt[] = [];

  constructor(entries: readonly ConfigurationAt[]) {
    for (const entry of entries) this.append(entry);
  }

  get latest(): ConfigurationAt {
    return this.#entries.at(-1) ?? none;
  }

  /** The configuration in effect at `index`, which must not precede the latest snapshot. */
  at(index: LogIndex): ConfigurationAt {
    return this.#entries[this.#positionAt(index)] ?? none;
  }

  /** The configuration in effect at `index`, and all later ones. */
  since(index: LogIndex): readonly ConfigurationAt[] {
    return this.#entries.slice(Math.max(0, this.#positionAt(index)));
  }

  append({ index, configuration }: ConfigurationAt): void {
    this.#entries.push({ index, configuration: repaired(this.latest.configuration, configuration) });
  }

  /** Deletes the configurations from `index` on, reverting to the previous one (thesis, section 4.1). */
  truncate(index: LogIndex): void {
    while (this.latest.index >= index && this.#entries.length > 0) this.#entries.pop();
  }

  /** Drops the configurations covered by a snapshot up to `index`, except the one in effect at `index`. */
  compact(index: LogIndex): void {
    const inEffect = this.#positionAt(index);
    if (inEffect > 0) this.#entries.splice(0, inEffect);
  }

  /** Replaces all configurations after a snapshot has replaced the log. */
  reset({ index, configuration }: ConfigurationAt): void {
    // A member may have been readmitted with another store in the entries that this node has skipped.
    const before = { ...this.latest.configuration, stores: {} };
    this.#entries.splice(0, this.#entries.length, { index, configuration: repaired(before, configuration) });
  }

  /** Searches backward, because most lookups are for recent entries. Returns -1 if all entries are after `index`. */
  #positionAt(index: LogIndex): number {
    let position = this.#entries.length - 1;
    while (position >= 0 && this.#entries[position]!.index > index) position--;
    return position;
  }
}

/**
 * Completes an entry of an old log. Its leader may have omitted the cluster UUID, the command version, or the records of a
 * removed voter in C(old,new), and may have left those records in C(new).
 */
function repaired(before: Configuration, next: Configuration): Configuration {
  const clusterUuid = next.clusterUuid ?? before.clusterUuid;
  const commandVersion = next.commandVersion ?? before.commandVersion;
  return withMemberRecords(before, { ...next, clusterUuid, commandVersion });
}
