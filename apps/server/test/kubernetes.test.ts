import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describeUnknownVariables } from '@raft/cli';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readFlags } from '../src/flags/flags.js';
import type { CommandLine, Program } from '@raft/cli/internal';
import { program, readOptions } from '../src/node/options.js';
import { program as storageProgram, readStorageOptions } from '../src/storage/options.js';

const root = join(import.meta.dirname, '../../..');
const folder = join(import.meta.dirname, '../deploy/kubernetes');

interface Container {
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly args: readonly string[];
}
interface Workload {
  readonly spec: {
    readonly replicas: number;
    readonly template: { readonly spec: { readonly containers: [Container] } };
  };
}

const read = (file: string): unknown => parse(readFileSync(join(folder, file), 'utf8'));
const containerOf = (file: string): Container => (read(file) as Workload).spec.template.spec.containers[0];

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-kubernetes-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

async function flags(of: Program, args: readonly string[], env: Record<string, string>): Promise<CommandLine> {
  const values = await readFlags(of, args, env, '1');
  if (typeof values === 'string') throw new Error(values);
  return values;
}

test("each pod's environment is a valid server configuration", async () => {
  const { replicas } = (read('stateful-set.yaml') as Workload).spec;
  const { env } = containerOf('stateful-set.yaml');
  for (let pod = 0; pod < replicas; pod++) {
    const id = `raft-${pod}`;
    const variables = env.map(({ name, value = id }) => [name, value.replaceAll('$(RAFT_ID)', id)]);
    const given = Object.fromEntries(variables) as Record<string, string>;
    expect(describeUnknownVariables(given)).toBeUndefined();
    expect(readOptions(await flags(program, [], given))).toMatchObject({ id, storageName: 'simplefile' });
  }
});

test("the recovery job has valid arguments and uses the pods' data directory", async () => {
  const { args } = containerOf('recover.yaml');
  expect(args[0]).toBe('storage');
  const { directory } = readStorageOptions(await flags(storageProgram, args.slice(1), {}), '');
  expect(containerOf('stateful-set.yaml').env).toContainEqual({ name: 'RAFT_DATA', value: directory });
});

test('the manifests match the Kubernetes schemas', () => {
  const kinds: Readonly<Record<string, string>> = {
    'service.yaml': 'core/v1.Service',
    'stateful-set.yaml': 'apps/v1.StatefulSet',
    'disruption-budget.yaml': 'policy/v1.PodDisruptionBudget',
    'recover.yaml': 'batch/v1.Job',
  };
  const lines = Object.entries(kinds).map(([file, kind]) => {
    const [path = '', type = ''] = kind.split('.');
    const name = basename(file, '.yaml').replace('-', '');
    const declared = JSON.stringify(join(root, 'node_modules/kubernetes-types', path));
    return `export const ${name}: import(${declared}).${type} = ${JSON.stringify(read(file), undefined, 1)};`;
  });
  const source = join(directory, 'manifests.ts');
  writeFileSync(source, lines.join('\n'));
  const compiler = [join(root, 'node_modules/typescript/bin/tsc'), '--noEmit', '--strict', '--ignoreConfig', source];
  const { status, stdout } = spawnSync(process.execPath, compiler, { encoding: 'utf8' });
  expect([stdout, status]).toEqual(['', 0]);
});

test('kubectl kustomize builds the manifests with every secret that a pod reads', (context) => {
  const copy = join(directory, 'kubernetes');
  cpSync(folder, copy, { recursive: true });
  mkdirSync(join(copy, 'secrets'), { recursive: true });
  const { secretGenerator } = read('kustomization.yaml') as { secretGenerator: [{ files: string[] }] };
  for (const file of secretGenerator[0].files) writeFileSync(join(copy, file), 'secret');
  // This command only reads files and does not contact a cluster.
  const built = spawnSync('kubectl', ['kustomize', copy], {
    encoding: 'utf8',
    env: { ...process.env, KUBECONFIG: '/dev/null' },
  });
  if (built.error !== undefined) context.skip('needs kubectl');
  expect([built.status, built.stderr]).toEqual([0, '']);
  const made = built.stdout.split('\n---\n').map((text) => parse(text) as { kind: string; data?: object });
  expect(made.map(({ kind }) => kind).toSorted()).toEqual(['PodDisruptionBudget', 'Secret', 'Service', 'StatefulSet']);
  const secrets = Object.keys(made.find(({ kind }) => kind === 'Secret')?.data ?? {});
  const used = containerOf('stateful-set.yaml').env.flatMap(
    ({ value = '' }) => /^\/secrets\/(.+)$/.exec(value)?.[1] ?? [],
  );
  expect(secrets).toEqual(expect.arrayContaining(used.map((name) => name.replace('$(RAFT_ID)', 'raft-2'))));
});
