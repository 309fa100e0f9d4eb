import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { builtRelease, previousRelease as commit } from '../../support/releases.js';
import { swept, variants } from '../../support/tier.js';
import { ids, LedgerCluster } from '../support/ledger-cluster.js';
import type { AppRelease, Id } from '../support/ledger-cluster.js';

/** Hashes each file, except the one that is named `ignored`. */
function contentsOf(directory: string, ignored?: string): Record<string, string> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter(
    (file) => file.isFile() && file.name !== ignored,
  );
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, hash('sha256', readFileSync(path))]));
}

it.for(
  variants([
    { kind: 'state', firstVersion: 0, api: 'joinCluster' },
    ...swept([
      { kind: 'state', firstVersion: 1, api: 'startNode' },
      { kind: 'objects', firstVersion: 0, api: 'startNode' },
      { kind: 'objects', firstVersion: 1, api: 'joinCluster' },
      { kind: 'tables', firstVersion: 1, api: 'joinCluster' },
    ] as const),
  ]),
)(
  `under load, a cluster of ${commit} upgrades and moves to rows: $kind at version $firstVersion with $api`,
  async ({ kind, firstVersion, api }, { skip }) => {
    skip(!knowsCommit(commit), `this clone does not contain commit ${commit}`);
    const withoutMode: AppRelease = { application: 'payments', kind, firstVersion, version: firstVersion };
    const commands: AppRelease = { ...withoutMode, replicate: 'commands' };
    const rows: AppRelease = { ...commands, version: firstVersion + 1 };
    const cluster = await LedgerCluster.start(api, { ...commands, checkout: await builtRelease(commit) });
    await cluster.waitForWrites();

    async function upgradeAfterRefusal(id: Id, ignored?: string): Promise<void> {
      const before = contentsOf(join(cluster.directory, id), ignored);
      await expect(cluster.start(id, withoutMode)).rejects.toThrow("add replicate: 'commands'");
      expect(contentsOf(join(cluster.directory, id), ignored)).toEqual(before);
      await cluster.start(id, commands);
      await cluster.waitForWrites();
    }

    // A crash leaves the commands in the log, and a clean stop in a snapshot.
    await cluster.kill('1');
    // The backend updates its superblock when it opens and closes a crashed directory.
    await upgradeAfterRefusal('1', 'store');
    await cluster.stop('2');
    await upgradeAfterRefusal('2');
    await cluster.replace('3', commands);

    for (const id of ids) await cluster.replace(id, rows);
    await cluster.waitForVersion(rows.version);
    for (const id of ids) expect(await cluster.versionOn(id)).toMatchObject({ replicate: 'rows' });
    await cluster.kill('1');
    await cluster.start('1', rows);
    await cluster.waitForWrites();

    await cluster.verify();
    expect(new Set(cluster.receipts.values())).toEqual(new Set([firstVersion, rows.version]));
  },
);
