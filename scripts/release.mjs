// pnpm release REGISTRY     Publishes each package whose version that registry lacks, and tags it. CONTRIBUTING.md says what comes before.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packages, packAll, root, tarballName } from './packages.mjs';
import { destination, environment, send } from './publish.mjs';

const registry = process.argv[2];
if (!URL.canParse(registry)) {
  console.error('Name the registry to publish to: pnpm release https://…');
  process.exit(2);
}

const flags = destination(registry);
const folder = mkdtempSync(join(tmpdir(), 'raft-release-'));
try {
  packAll(folder);
  for (const manifest of new Set(packages.flatMap(afterDependencies))) {
    const version = `${manifest.name}@${manifest.version}`;
    // Fails for a package that is new there.
    const { stdout } = spawnSync('npm', ['view', version, 'version', ...flags], { encoding: 'utf8', env: environment });
    if (stdout?.trim() === manifest.version) continue;
    send(join(folder, tarballName(manifest)), flags);
    console.log(`published ${version}`);
  }
  execFileSync('pnpm', ['changeset', 'tag'], { cwd: root, stdio: 'inherit' });
} finally {
  rmSync(folder, { recursive: true });
}

/**
 * In this order every published package can be installed, also when a release stops half-way.
 * @param {(typeof packages)[number]} entry
 * @returns {import('./packages.mjs').Manifest[]}
 */
function afterDependencies({ manifest }) {
  const needed = packages.filter((other) => other.manifest.name in (manifest.dependencies ?? {}));
  return [...needed.flatMap(afterDependencies), manifest];
}
