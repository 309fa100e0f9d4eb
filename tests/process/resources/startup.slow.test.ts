import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { expect, it } from 'vitest';
import { root } from '../../repo/files.js';

/** Returns the files that Node.js loads at startup: static imports, but not dynamic ones. */
function loadedAtStartup(program: string): string[] {
  const found = new Set([join(root, program)]);
  for (const file of found) {
    const imports = readFileSync(file, 'utf8').matchAll(/\b(?:from|import) ?"(\.\/[^"]+)"/g);
    for (const [, name = ''] of imports) found.add(join(file, '..', name));
  }
  return [...found];
}

// Each file adds to the startup time.
it.each([
  ['apps/client/dist/main.js', 6],
  ['apps/server/dist/main.js', 16],
  ['apps/server/dist/cluster.js', 16],
])('%s loads at most %i files at startup, and no optional modules', (program, files) => {
  const loaded = loadedAtStartup(program);
  expect(loaded.length).toBeLessThanOrEqual(files);
  expect(loaded.filter((file) => /\/(transport|storage|config-text)-/.test(file))).toEqual([]);
  expect(loaded.filter((file) => readFileSync(file, 'utf8').includes('etcdserverpb'))).toEqual([]);
  // A single non-ASCII character doubles the memory that Node.js uses for a file's source.
  expect(loaded.filter((file) => statSync(file).size !== readFileSync(file, 'utf8').length)).toEqual([]);
});

// A function that the bundler has moved into its caller costs a closure on every call.
it('keeps the functions of the write path at the top level of the server', () => {
  const folder = join(root, 'apps/server/dist');
  const code = globSync('*.js', { cwd: folder }).map((file) => readFileSync(join(folder, file), 'utf8'));
  expect(code.filter((text) => /^function applyWrite\(/m.test(text))).toHaveLength(1);
});

function evaluate(source: string, ...flags: string[]): string {
  return execFileSync(process.execPath, [...flags, '--input-type=module', '--eval', source], {
    cwd: root,
    encoding: 'utf8',
  });
}

it('joinCluster loads at most 55 modules, including dependencies', () => {
  const output = evaluate(`
    import { Session } from 'node:inspector';
    const session = new Session();
    const urls = new Set();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.add(params.url));
    session.post('Debugger.enable');
    const { joinCluster } = await import('@raft/embedded');
    await (await joinCluster({ ephemeral: true, logger() {} })).close();
    console.log(JSON.stringify([...urls].filter((url) => /^file:.*js$/.test(url))));`);
  const loaded = JSON.parse(output) as string[];
  expect(loaded).toContainEqual(expect.stringContaining('/core/dist/index.js'));
  expect(loaded.length).toBeLessThanOrEqual(55);
});

it('a stack trace from a library has the original names and source files', () => {
  const source = `
    import { parseAddress } from '@raft/net/internal';
    try { parseAddress('host:99999'); } catch (error) { console.log(error.stack); }`;
  expect(evaluate(source, '--enable-source-maps')).toMatch(
    /^InvalidArgumentError: .*at parseAddress \(\S+src.\S+\.ts:/s,
  );
});

it.each([
  ['RaftError', '@raft/core'],
  ['encodeSet', '@raft/kv'],
])('an application that imports only %s from %s bundles less than 10 kB', async (name, from) => {
  const { output } = await build({
    input: import.meta.filename,
    tsconfig: false,
    plugins: [
      {
        name: 'application',
        load: (id) => (id === import.meta.filename ? `export { ${name} } from '${from}';` : undefined),
      },
    ],
    output: { minify: true },
    write: false,
  });
  expect(output[0].code.length).toBeLessThan(10_000);
});

it('@raft/embedded carries the license of the croner code that it includes', () => {
  const code = globSync(join(root, 'packages/embedded/dist/*.js')).map((file) => readFileSync(file, 'utf8'));
  expect(code.join('')).toMatch(/\/\*! croner .*Permission is hereby granted/s);
});
