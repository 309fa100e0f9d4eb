import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describeUnknownVariables } from '@raft/cli/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readFlags } from '../src/flags/flags.js';
import type { CommandLine, Program } from '@raft/cli/internal';
import { program, readOptions } from '../src/node/options.js';
import { program as storageProgram, readStorageOptions } from '../src/storage/options.js';
import { environmentOf, folder, mountedFiles, podOf, read } from './kubernetes-manifests.js';
import type { Container, Kustomization } from './kubernetes-manifests.js';

const root = join(import.meta.dirname, '../../..');
const containerOf = (file: string): Container => podOf(file).containers[0];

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

test.each(['raft-0', 'raft-1', 'raft-2'])('the environment of %s is a valid server configuration', async (id) => {
  const given = environmentOf(containerOf('stateful-set.yaml'), id);
  expect(describeUnknownVariables(given)).toBeUndefined();
  // A pod whose volume was replaced joins, and must not advertise the wildcard address that it listens on.
  for (const RAFT_JOIN of ['false', 'true']) {
    const options = readOptions(await flags(program, [], { ...given, RAFT_JOIN }));
    expect(options).toMatchObject({ id, storageName: 'simplefile', advertise: `${id}.raft:7600` });
  }
});

test.each([
  ['stateful-set.yaml', 'raft-0', ['ca.pem', 'clients', 'cluster.token', 'node-raft-0.key', 'node-raft-0.pem']],
  ['stateful-set.yaml', 'raft-2', ['ca.pem', 'clients', 'cluster.token', 'node-raft-2.key', 'node-raft-2.pem']],
  ['admin.yaml', 'raft-admin', ['admin.token', 'ca.pem', 'client.key', 'client.pem']],
  ['recover.yaml', 'raft-recover', []],
])('%s gives %s only the secrets that it reads', (file, name, expected) => {
  const pod = podOf(file);
  const mounted = mountedFiles(pod, name);
  expect([...mounted.values()].map((source) => basename(source)).toSorted()).toEqual(expected);
  expect(Object.values(environmentOf(pod.containers[0], name))).toEqual(expect.arrayContaining([...mounted.keys()]));
});

test('two servers never share a machine', () => {
  expect(podOf('stateful-set.yaml')).toHaveProperty(
    'affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution',
    [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'raft' } } }],
  );
});

test("the recovery job has valid arguments and uses the pods' data directory", async () => {
  const { args = [] } = containerOf('recover.yaml');
  expect(args[0]).toBe('storage');
  const { directory } = readStorageOptions(await flags(storageProgram, args.slice(1), {}), '');
  expect(containerOf('stateful-set.yaml').env).toContainEqual({ name: 'RAFT_DATA', value: directory });
});

test('the manifests match the Kubernetes schemas', () => {
  const kinds: Readonly<Record<string, string>> = {
    'service.yaml': 'core/v1.Service',
    'stateful-set.yaml': 'apps/v1.StatefulSet',
    'disruption-budget.yaml': 'policy/v1.PodDisruptionBudget',
    'admin.yaml': 'apps/v1.Deployment',
    'recover.yaml': 'batch/v1.Job',
  };
  const lines = Object.entries(kinds).map(([file, kind]) => {
    const [path = '', type = ''] = kind.split('.');
    const name = basename(file, '.yaml').replace('-', '');
    const declared = JSON.stringify(join(root, 'apps/server/node_modules/kubernetes-types', path));
    return `export const ${name}: import(${declared}).${type} = ${JSON.stringify(read(file), undefined, 1)};`;
  });
  const source = join(directory, 'manifests.ts');
  writeFileSync(source, lines.join('\n'));
  const compiler = [join(root, 'node_modules/typescript/bin/tsc'), '--noEmit', '--strict', '--ignoreConfig', source];
  const { status, stdout } = spawnSync(process.execPath, compiler, { encoding: 'utf8' });
  expect([stdout, status]).toEqual(['', 0]);
});

test('kubectl kustomize builds the manifests, and renames only the secret that needs a restart', (context) => {
  const copy = join(directory, 'kubernetes');
  cpSync(folder, copy, { recursive: true });
  mkdirSync(join(copy, 'secrets'), { recursive: true });
  const { secretGenerator } = read('kustomization.yaml') as Kustomization;
  for (const file of secretGenerator.flatMap(({ files }) => files)) writeFileSync(join(copy, file), 'secret');
  // This command only reads files and does not contact a cluster.
  const built = spawnSync('kubectl', ['kustomize', copy], {
    encoding: 'utf8',
    env: { ...process.env, KUBECONFIG: '/dev/null' },
  });
  if (built.error !== undefined) context.skip('needs kubectl');
  expect([built.status, built.stderr]).toEqual([0, '']);
  const made = built.stdout.split('\n---\n').map((text) => parse(text) as { kind: string; metadata: { name: string } });
  const names = made.map(({ kind, metadata }) => `${kind} ${metadata.name}`).toSorted();
  expect(names).toEqual([
    'Deployment raft-admin',
    'PodDisruptionBudget raft',
    'Secret raft-admin',
    expect.stringMatching(/^Secret raft-nodes-\w+$/),
    'Secret raft-shared',
    'Service raft',
    'StatefulSet raft',
  ]);
  const mounted = [...built.stdout.matchAll(/secretName: (\S+)/g)].map(([, name]) => `Secret ${name}`);
  expect(mounted.toSorted()).toEqual(names.filter((name) => name.startsWith('Secret')));
});
