import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { read, repositoryFiles } from './files.js';
import { checkLayering, findCycles, type Manifest, type Workspace } from './layering.js';
import { parseSource } from './sources.js';

function manifest(name: string, dependencies: readonly string[], entries: readonly string[] = ['.']): Manifest {
  return {
    name,
    dependencies: Object.fromEntries(dependencies.map((dependency) => [dependency, '1'])),
    exports: Object.fromEntries(entries.map((entry) => [entry, './src/index.ts'])),
  };
}

const manifests: Record<string, Manifest> = {
  'packages/core': manifest('@raft/core', []),
  proto: manifest('@raft/proto', ['@raft/core', 'protobufjs'], ['.', './descriptors']),
  'packages/storage-file': manifest('@raft/storage-file', ['@raft/core', '@raft/proto']),
  'packages/transport-tcp': manifest('@raft/transport-tcp', ['@raft/core', '@raft/proto']),
  'packages/kv': manifest('@raft/kv', ['@raft/core']),
  'packages/archive': manifest('@raft/archive', ['@raft/core']),
  'apps/server': manifest('raft-server', ['@raft/core', '@raft/kv']),
  'apps/dashboard': manifest('raft-dashboard', []),
};

/** Builds a workspace from the manifests above, the given files, and any extra dependencies. */
function workspace(files: Record<string, string>, more: Record<string, string[]> = {}): Workspace {
  const packages = Object.entries(manifests).map(([folder, known]): [string, Manifest] => {
    const added = (more[folder] ?? []).map((name) => [name, '1'] as const);
    return [folder, { ...known, dependencies: { ...known.dependencies, ...Object.fromEntries(added) } }];
  });
  return { packages: new Map(packages), files: new Map(Object.entries(files)) };
}

describe('layering', () => {
  it('is respected by every package', () => {
    const all = repositoryFiles();
    const folders = all.filter((path) => /^(proto|(packages|apps)\/[^/]+)\/package\.json$/.test(path));
    const packages = folders.map((path): [string, Manifest] => [
      path.replace('/package.json', ''),
      JSON.parse(read(path)) as Manifest,
    ]);
    const sources = all.filter((path) => /^(proto|(packages|apps)\/[^/]+)\/src\/.*(?<!\.d)\.ts$/.test(path));
    expect(sources.length).toBeGreaterThan(10);
    const files = sources.map((path): [string, string] => [path, read(path)]);
    expect(checkLayering({ packages: new Map(packages), files: new Map(files) })).toEqual([]);
  });

  it('keeps examples from importing package sources by relative path', () => {
    const examples = repositoryFiles().filter((path) => /^examples\/.*(?<!\.test)\.ts$/.test(path));
    expect(examples.length).toBeGreaterThan(0);
    const outside = examples.flatMap((path) =>
      parseSource(path, read(path))
        .imports.filter(({ specifier }) => specifier.startsWith('.'))
        .filter(({ specifier }) => !posix.join(posix.dirname(path), specifier).startsWith('examples/'))
        .map(({ specifier }) => `${path}: ${specifier}`),
    );
    expect(outside).toEqual([]);
  });

  it('accepts a valid workspace', () => {
    const sound = workspace({
      'packages/core/src/consensus/raft.ts': `
        import type { Clock } from '../clock.js';
        import { step } from './step.js';
        // Comments and strings may mention Date.now() and await.
        export const text = 'setTimeout(Promise)';
        export const raft = (state: { process: number; random: number }, now: number) =>
          ({ process: state.process, at: Math.max(now, state.random), step: \`\${step} Math.random()\` });
        export type Use = Clock;`,
      'packages/core/src/consensus/step.ts': 'export const step = 1;',
      'packages/core/src/clock.ts': 'export interface Clock { now(): number } export const now = () => Date.now();',
      'packages/transport-tcp/src/index.ts': `import net from 'node:net'; import { x } from '@raft/proto'; import '@raft/proto/descriptors'; net(x);`,
      'apps/server/src/main.ts': `import { kv } from '@raft/kv'; kv();`,
    });
    expect(checkLayering(sound)).toEqual([]);
  });

  it('treats a peer dependency as declared', () => {
    const packages = new Map([
      ['packages/testkit', { ...manifest('@raft/testkit', []), peerDependencies: { vitest: '>=3' } }],
    ]);
    const files = new Map([['packages/testkit/src/a.ts', `import { test } from 'vitest';`]]);
    expect(checkLayering({ packages, files })).toEqual([]);
  });

  const bad: [rule: string, file: string, text: string, problem: string][] = [
    [
      'rejects a package import in core',
      'packages/core/src/a.ts',
      `import x from 'left-pad';`,
      'may not import left-pad',
    ],
    [
      'rejects a type-only import in core',
      'packages/core/src/a.ts',
      `import type { N } from 'net';`,
      'may not import net',
    ],
    ['rejects a Node.js module in core', 'packages/core/src/a.ts', `await import('node:fs');`, 'import node:fs'],
    ['rejects a re-export in core', 'packages/core/src/a.ts', `export * from '@raft/kv';`, 'import @raft/kv'],
    [
      'rejects an inline import type in core',
      'packages/core/src/a.ts',
      `type A = import('@raft/kv').A;`,
      'import @raft/kv',
    ],
    [
      'rejects a storage backend that imports a transport',
      'packages/storage-file/src/a.ts',
      `import '@raft/transport-tcp';`,
      'may not import',
    ],
    [
      'rejects a transport that imports a storage backend',
      'packages/transport-tcp/src/a.ts',
      `import '@raft/storage-file';`,
      'may not import',
    ],
    [
      'rejects a transport that imports kv',
      'packages/transport-tcp/src/a.ts',
      `import '@raft/kv';`,
      'may not import @raft/kv',
    ],
    [
      'rejects a library that imports the archive',
      'packages/kv/src/a.ts',
      `import '@raft/archive';`,
      'may not import @raft/archive',
    ],
    [
      'rejects a package that imports an app',
      'packages/kv/src/a.ts',
      `import 'raft-server';`,
      'may not import raft-server',
    ],
    ['rejects an undeclared dependency', 'packages/kv/src/a.ts', `import 'croner';`, 'is not a declared dependency'],
    [
      'rejects a deep import',
      'packages/kv/src/a.ts',
      `import '@raft/core/dist/a.js';`,
      'is not exported by @raft/core',
    ],
    [
      'rejects a relative import of another package',
      'packages/kv/src/a.ts',
      `import '../../core/src/a.js';`,
      'is outside the package',
    ],
    [
      'rejects a source file that imports a test',
      'packages/kv/src/a.ts',
      `import '../test/a.js';`,
      'is outside the package',
    ],
    [
      'rejects a computed import specifier',
      'packages/kv/src/a.ts',
      `export const f = (name: string) => import(name);`,
      'computed at run time',
    ],
  ];
  it.each(bad)('%s', (_rule, file, text, problem) => {
    expect(checkLayering(workspace({ [file]: text }))).toEqual([expect.stringMatching(`^${file}: .*${problem}`)]);
  });

  const impure: [what: string, text: string][] = [
    ['Date', 'export const a = new Date();'],
    ['Date', 'export const a = (d: Date) => d;'],
    ['performance', 'export const a = performance.now();'],
    ['setTimeout', 'setTimeout(() => {}, 1);'],
    ['setImmediate', 'setImmediate(() => {});'],
    ['queueMicrotask', 'queueMicrotask(() => {});'],
    ['Math.random', 'export const a = Math.random();'],
    ['Math.random', 'export const a = Math["random"]();'],
    ['crypto', 'export const a = crypto.randomUUID();'],
    ['Buffer', 'export const a = Buffer.alloc(1);'],
    ['process', 'export const a = { process };'],
    ['console', 'console.log(1);'],
    ['globalThis', 'export const a = globalThis;'],
    ['Promise', 'export const a = Promise.resolve();'],
    ['Promise', 'export interface A { a(): Promise<void> }'],
    ['async', 'export const a = async () => {};'],
    ['async', 'export class A { async a() {} }'],
    ['await', 'await (undefined as unknown);'],
    ['await', 'export {}; for await (const a of []) void a;'],
  ];
  it.each(impure)('rejects %s in the Raft core: %s', (what, text) => {
    const problems = checkLayering(workspace({ 'packages/core/src/consensus/raft.ts': text }));
    expect(problems).toContain(`packages/core/src/consensus/raft.ts: the Raft core may not use ${what}`);
  });

  it('rejects a dashboard import of another package’s tests', () => {
    const text = `import '../../../packages/core/test/consensus/support/cluster.js';`;
    expect(checkLayering(workspace({ 'apps/dashboard/src/a.ts': text }))).toHaveLength(1);
  });

  it('rejects impure code that the Raft core imports', () => {
    const problems = checkLayering(
      workspace({
        'packages/core/src/consensus/raft.ts': `export { now } from '../clock.js';`,
        'packages/core/src/clock.ts': `export const now = () => Date.now();`,
      }),
    );
    expect(problems).toEqual(['packages/core/src/clock.ts: the Raft core may not use Date']);
  });

  it('rejects import cycles, including type-only ones', () => {
    const problems = checkLayering(
      workspace({
        'packages/kv/src/a.ts': `import type { B } from './b.js'; export type A = B;`,
        'packages/kv/src/b.ts': `export * from './c.js'; export type B = 1;`,
        'packages/kv/src/c.ts': `import { type A } from './a.js'; export type C = A;`,
      }),
    );
    expect(problems).toEqual([expect.stringContaining('import cycle packages/kv/src/a.ts → packages/kv/src/b.ts → ')]);
  });

  it.for(['member/src/autopilot', 'service/src/client'])('rejects a folder of %s that imports its parent', (parent) => {
    const files = { [`packages/${parent}/a/a.ts`]: `import '../b.js';`, [`packages/${parent}/b.ts`]: '' };
    const folder = `packages/${parent.split('/')[0]}`;
    const packages = new Map([[folder, manifest('@raft/a', [])]]);
    expect(checkLayering({ packages, files: new Map(Object.entries(files)) })).toEqual([
      `packages/${parent}/a/a.ts: may not import packages/${parent}/b.ts`,
    ]);
  });

  it("rejects cycles between the node's folders, even if no file is in a cycle", () => {
    const problems = checkLayering(
      workspace({
        'packages/core/src/node/reads/a.ts': `export type { B } from '../calls/b.js';`,
        'packages/core/src/node/calls/b.ts': `export type { B } from '../reads/c.js';`,
        'packages/core/src/node/reads/c.ts': `export type B = 1;`,
      }),
    );
    expect(problems).toEqual(['packages/core/src/node: folder cycle reads → calls → reads']);
  });

  it("rejects cycles between the core's top-level folders", () => {
    const problems = checkLayering(
      workspace({
        'packages/core/src/overload/a.ts': `export type { B } from '../serializer/b.js';`,
        'packages/core/src/serializer/b.ts': `export type { B } from '../overload/c.js';`,
        'packages/core/src/overload/c.ts': `export type B = 1;`,
      }),
    );
    expect(problems).toEqual(['packages/core/src: folder cycle overload → serializer → overload']);
  });

  it.each([
    ['util/a.ts', 'node/b.ts'],
    ['util/a.ts', 'serializer/b.ts'],
    ['util/a.ts', 'overload/b.ts'],
    ['node/a.ts', 'observe/b.ts'],
    ['storage.ts', 'node/b.ts'],
    ['node/a.ts', 'definitions/b.ts'],
    ['node/admin/a.ts', 'node/definitions/definition-driver.ts'],
    ['node/steps/driver.ts', 'node/definitions/versions/switcher.ts'],
    ['overload/a.ts', 'node/b.ts'],
    ['definitions/tables/packed-rows/a.ts', 'definitions/tables/row-log/b.ts'],
    ['definitions/versions/a.ts', 'definitions/tables/b.ts'],
    ['definitions/alarms/a.ts', 'definitions/versions/b.ts'],
    ['definitions/tables/a.ts', 'definitions/objects/b.ts'],
  ])('rejects an import in the core from %s of %s', (...paths) => {
    const [from, to] = paths.map((path) => `packages/core/src/${path}`) as [string, string];
    const specifier = `./${posix.relative(posix.dirname(from), to).replace(/ts$/, 'js')}`;
    const files = { [from]: `export type { B } from '${specifier}';`, [to]: 'export type B = 1;' };
    expect(checkLayering(workspace(files))).toEqual([`${from}: may not import ${to}`]);
  });

  it('rejects package cycles and dependencies on higher layers', () => {
    const problems = checkLayering(workspace({}, { 'packages/core': ['@raft/kv'], 'packages/kv': ['raft-server'] }));
    expect(problems).toContain('packages/core: core must have no dependencies, but package.json lists @raft/kv');
    expect(problems).toContain('packages/core: package cycle packages/core → packages/kv → packages/core');
    expect(problems).toContain('packages/kv: package.json may not depend on apps/server');
  });

  it('treats a self-import as a cycle, but not a diamond', () => {
    expect(findCycles(new Map([['a', ['a']]]))).toEqual([['a', 'a']]);
    expect(
      findCycles(
        new Map([
          ['a', ['b', 'c']],
          ['b', ['d']],
          ['c', ['d']],
        ]),
      ),
    ).toEqual([]);
  });
});
