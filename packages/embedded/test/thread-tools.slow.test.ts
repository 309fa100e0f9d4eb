import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from './support.js';

const built = (name: string): string => JSON.stringify(new URL(`../../${name}/dist/index.js`, import.meta.url));

const app = `
  import { pathToFileURL } from 'node:url';
  import { joinCluster } from ${built('embedded')};
  const { MACHINE } = process.env;
  const cluster = await joinCluster({ ephemeral: true, thread: true, stateMachine: MACHINE && pathToFileURL(MACHINE) });
  const result = await cluster.app?.read(['run']);
  await cluster.close();
  console.log(result ?? 'closed');`;

const machine = (query: string, imports = ''): string => `${imports}
  import { defineStateMachine } from ${built('core')};
  export default defineStateMachine({ initial: {}, commands: {}, queries: { run() { ${query} } } });`;

const files = {
  'app.mjs': app,
  'package.json': JSON.stringify({ imports: { '#stage': { 'my stage': './staging.mjs', default: './live.mjs' } } }),
  'staging.mjs': `export default 'staging';`,
  'live.mjs': `export default 'live';`,
  'stage.mjs': machine('return upper(stage);', `import stage from '#stage';`),
  'posting.mjs': machine(
    `for (const message of [null, { 'watch:import': [] }, { type: 'call' }]) parentPort.postMessage(message);`,
    `import { parentPort } from 'node:worker_threads';`,
  ),
  'polyfill.cjs': 'globalThis.upper = (text) => text.toUpperCase();',
  'agent.cjs': `require('node:fs').writeSync(1, 'preloaded\\n');`,
  // Without the loader, Node.js takes this file for CommonJS, and prints a warning before the import fails.
  'compiled.cjs': machine(`return 'compiled';`),
  'hooks.mjs': `export const load = (url, context, next) =>
    next(url, url.endsWith('/compiled.cjs') ? { ...context, format: 'module' } : context);`,
  'loader.mjs': `import { register } from 'node:module'; register('./hooks.mjs', import.meta.url);`,
  // This mock installs its hooks in the same threads as tsx does.
  'node_modules/tsx/package.json': JSON.stringify({ exports: { '.': './index.mjs', './esm': './index.mjs' } }),
  'node_modules/tsx/index.mjs': `
    import threads from 'node:worker_threads';
    export * from '../../hooks.mjs';
    if (threads.isMainThread || threads.isInternalThread === false) await import('../../loader.mjs');`,
};

/** Returns the lines that the application prints. */
async function run(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const cwd = await temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), text);
  }
  // Node.js 26 deprecates module.register, and Node.js 20 has no alternative.
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--no-deprecation', ...args], {
    cwd,
    env,
    timeout: 60_000,
  });
  expect(stderr).toBe('');
  return stdout.trim().split('\n');
}

describe('thread: true with development tools', () => {
  it('ignores messages that others post from the thread, as node --watch does', async () => {
    expect(await run(['app.mjs'], { MACHINE: 'posting.mjs' })).toEqual(['closed']);
  });

  it('runs a preloaded module once, next to flags that a worker refuses', async () => {
    const flags = ['--max-old-space-size=500', '--title', 'app', '-r', './agent.cjs'];
    expect(await run([...flags, 'app.mjs'])).toEqual(['preloaded', 'closed']);
  });

  it('runs a preloaded module of NODE_OPTIONS once', async () => {
    expect(await run(['app.mjs'], { NODE_OPTIONS: '--require="./agent.cjs"' })).toEqual(['preloaded', 'closed']);
  });

  it('gives a state machine the polyfills and conditions of the application', async () => {
    const env = { MACHINE: 'stage.mjs', NODE_OPTIONS: '--require=./polyfill.cjs -C "my stage"' };
    expect(await run(['app.mjs'], env)).toEqual(['STAGING']);
  });

  it.each([
    ['./loader.mjs', ['app.mjs']],
    ['tsx', ['--input-type=module', '--eval', app]],
  ])('loads a state machine that needs --import %s', async (loader, main) => {
    const args = ['--import', loader, '--expose-gc', ...main];
    expect(await run(args, { MACHINE: 'compiled.cjs' })).toEqual(['compiled']);
  });
});
