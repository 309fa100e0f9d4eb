import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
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
  // Prints the flags of the member's thread, where no code of the application runs.
  'spy.cjs': `
    const threads = require('node:worker_threads');
    if (!threads.isMainThread) throw new Error('preloaded twice');
    threads.Worker = class extends threads.Worker {
      constructor(source, options) {
        super('require("node:fs").writeSync(1, process.execArgv.join(" ") + require("node:os").EOL);' + source, options);
      }
    };
    require('node:module').syncBuiltinESMExports();`,
  'node.config.json': JSON.stringify({
    nodeOptions: { require: ['./spy.cjs'], 'max-http-header-size': 9000, title: 'app', addons: false },
  }),
  'loader.json': JSON.stringify({ nodeOptions: { import: './loader.mjs' } }),
  'fake-timers.mjs': `
    process.hrtime.bigint = () => 2n ** 60n;
    globalThis.performance = { now: () => 0 };
    const { joinCluster } = await import(${built('embedded')});
    const cluster = await joinCluster({ ephemeral: true, thread: true });
    console.log(await new Promise((resolve) => cluster.whileLeader(({ isHeld }) => resolve(isHeld()))));
    await cluster.close();`,
  'polyfill.cjs': 'globalThis.upper = (text) => text.toUpperCase();',
  'agent.cjs': `require('node:fs').writeSync(1, 'preloaded\\n');`,
  // Without the loader, Node.js takes this file for CommonJS, and prints a warning before the import fails.
  'compiled.cjs': machine(`return 'compiled';`),
  'loader.mjs': `import { registerHooks } from 'node:module';
    registerHooks({ load: (url, context, next) => next(url, url.endsWith('/compiled.cjs') ? { ...context, format: 'module' } : context) });`,
};

/** Returns a listener for the lines of stderr that acts as a debugger without support for workers. */
function debugMainThread(): (line: string) => void {
  let socket: WebSocket | undefined;
  return (line) => {
    if (line.startsWith('Waiting for the debugger to disconnect')) socket?.terminate();
    const url = /^Debugger listening on (.*)/.exec(line)?.[1];
    if (url === undefined || socket !== undefined) return;
    const resume = (): void => socket!.send(JSON.stringify({ id: 1, method: 'Runtime.runIfWaitingForDebugger' }));
    // Node.js ignores a request that arrives before it has begun to wait, so keep asking.
    socket = new WebSocket(url).on('open', resume).on('message', () => setTimeout(resume, 50));
  };
}

/** Returns the lines that the application prints. */
async function run(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const cwd = await temporaryDirectory();
  for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text);
  const running = promisify(execFile)(process.execPath, args, { cwd, env, timeout: 60_000 });
  createInterface(running.child.stderr!).on('line', debugMainThread());
  const { stdout, stderr } = await running;
  expect(stderr.replaceAll(/^(?:Debugger|For help|Waiting for the debugger).*\s*/gm, '')).toBe('');
  return stdout.trim().split('\n');
}

describe('thread: true with development tools', () => {
  it('ignores messages that others post from the thread, as node --watch does', async () => {
    expect(await run(['app.mjs'], { MACHINE: 'posting.mjs' })).toEqual(['closed']);
  });

  it('passes on every flag, except preloaded modules and flags that a worker refuses', async () => {
    const flags = ['--max_old_space_size=500', '--title', 'app', '-r', './spy.cjs', '--max-http-header-size', '9000'];
    expect(await run([...flags, 'app.mjs'], { NODE_OPTIONS: '--use-openssl-ca --insecure-http-parser' })).toEqual([
      '--insecure-http-parser --max-http-header-size=9000',
      'closed',
    ]);
  });

  it('treats the flags of a configuration file like the others', async () => {
    expect(await run(['--no-warnings', '--experimental-default-config-file', 'app.mjs'])).toEqual([
      '--max-http-header-size=9000 --no-addons --no-warnings',
      'closed',
    ]);
    const args = ['--no-warnings', '--experimental-config-file=loader.json', 'app.mjs'];
    expect(await run(args, { MACHINE: 'compiled.cjs' })).toEqual(['compiled']);
  });

  it('starts under --inspect-brk', async () => {
    expect(await run(['--inspect-brk=127.0.0.1:0', 'app.mjs'])).toEqual(['closed']);
  });

  it('starts a state machine with preloaded modules under --inspect-wait', async () => {
    const env = { MACHINE: 'stage.mjs', NODE_OPTIONS: '--inspect-wait=127.0.0.1:0 --import ./polyfill.cjs' };
    expect(await run(['-C', 'my stage', 'app.mjs'], env)).toEqual(['STAGING']);
  });

  it('shares a clock with an application that installed fake timers before the import', async () => {
    expect(await run(['fake-timers.mjs'])).toEqual(['true']);
  });

  it('runs a preloaded module of NODE_OPTIONS once', async () => {
    expect(await run(['app.mjs'], { NODE_OPTIONS: '--require="./agent.cjs"' })).toEqual(['preloaded', 'closed']);
  });

  it('gives a state machine the polyfills and conditions of the application', async () => {
    const env = { MACHINE: 'stage.mjs', NODE_OPTIONS: '--require=./polyfill.cjs -C "my stage"' };
    expect(await run(['app.mjs'], env)).toEqual(['STAGING']);
  });

  it.each([
    ['a file', ['app.mjs']],
    ['--eval', ['--input-type=module', '--eval', app]],
  ])('loads a state machine that needs --import, in an application that starts from %s', async (_, main) => {
    const args = ['--import', './loader.mjs', '--expose-gc', ...main];
    expect(await run(args, { MACHINE: 'compiled.cjs' })).toEqual(['compiled']);
  });
});
