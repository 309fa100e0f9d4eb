import { read } from '../repo/files.js';

export interface Release {
  readonly commit: string;
  /** The highest command version that the release supports. */
  readonly commandVersion: number;
}

/** Each release must be compatible with the data and the nodes of all earlier ones. */
export const releases: readonly Release[] = (read('tests/process/releases.txt').match(/^[^#\n].*/gm) ?? []).map(
  (line) => {
    const [, commit, version] = /^(\w+) (\d+)$/.exec(line) ?? [];
    if (commit === undefined) throw new Error(`invalid release "${line}": expected a commit and a command version`);
    return { commit, commandVersion: Number(version) };
  },
);
