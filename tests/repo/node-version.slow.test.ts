import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { root } from './files.js';

function runOn(version: string, script: string) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  return spawnSync(process.execPath, ['--import', pretend, `scripts/${script}`], { cwd: root, encoding: 'utf8' });
}

it.each([
  ['18.20.8', 'build.mjs'],
  ['20.18.3', 'prepare.mjs'],
  ['26.5.1', 'run.mjs'],
  ['25.9.0', 'run.mjs'],
])('Node.js %s is rejected by %s with the supported range', (version, script) => {
  const { status, stderr } = runOn(version, script);
  expect(stderr).toContain(`Node.js ${version} is not supported: use 26.6`);
  expect(status).toBe(1);
});

it.each(['26.6.0', '26.10.0', '27.1.0'])('Node.js %s is accepted', (version) => {
  expect(runOn(version, 'node-version.mjs')).toMatchObject({ status: 0, stderr: '' });
});
