import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { makeAuthority } from '../support/certificates.js';
import { freeBasePort } from '../support/ports.js';

/** Returns a temporary working directory for one test, with free ports and the settings of application.mjs. */
export async function makeFolder(): Promise<{ cwd: string; basePort: number }> {
  // Many Windows home directories contain a space.
  const cwd = mkdtempSync(join(tmpdir(), 'raft platform-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 10 }));
  const basePort = await freeBasePort();
  const authority = makeAuthority('platforms');
  const certificates = Object.fromEntries(['1', '2', '3'].map((id) => [id, authority.issue(id)]));
  writeFileSync(join(cwd, 'settings.json'), JSON.stringify({ basePort, certificates }));
  return { cwd, basePort };
}
