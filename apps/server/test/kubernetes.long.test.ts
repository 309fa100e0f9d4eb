import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { NodeStatus } from '@raft/core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { launch } from '../../../tests/process/support/programs.js';
import type { RunningProgram } from '../../../tests/process/support/programs.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { environmentOf, mountedFiles, podOf, read } from './kubernetes-manifests.js';
import type { Kustomization } from './kubernetes-manifests.js';

// Runs the commands for raft-server in docs/operations/platforms.md. This file plays the part of Kubernetes: each container is a real process with
// the command, environment and files from the manifests. Only paths and addresses are replaced.

const root = join(import.meta.dirname, '../../..');
const guide = readFileSync(join(root, 'docs/operations/platforms.md'), 'utf8');
const five = ['raft-0', 'raft-1', 'raft-2', 'raft-3', 'raft-4'];
const three = five.slice(0, 3);
const timeoutMs = 60_000;

let directory: string;
let basePort: number;
/** The guide's edits to the manifests. */
let replicas = 3;
let kustomization = read('kustomization.yaml') as Kustomization;
let claimToRecover = 'data-raft-2';
/** The variables from `kubectl set env`, which `kubectl apply` keeps. */
const extraEnv: Record<string, string> = {};
const pods = new Map<string, RunningProgram>();

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'raft-kubernetes-'));
  basePort = await freeBasePort();
  mkdirSync(join(directory, 'bin'));
  for (const app of ['server', 'client']) {
    const script = `#!/bin/sh\nexec "${process.execPath}" "${join(root, 'apps', app, 'dist/main.js')}" "$@"\n`;
    writeFileSync(join(directory, 'bin', `raft-${app}`), script, { mode: 0o755 });
  }
  // A line that this file does not recognize must never reach a real Kubernetes cluster.
  writeFileSync(join(directory, 'bin/kubectl'), '#!/bin/sh\necho "not simulated: kubectl $*" >&2\nexit 1\n', {
    mode: 0o755,
  });
});

afterAll(async () => {
  for (const pod of pods.values()) pod.kill('SIGKILL');
  await Promise.all([...pods.values()].map(async ({ ended }) => ended));
  rmSync(directory, { recursive: true });
});

const portOf = (pod: string, port: number): number => basePort + Number(pod.at(-1)) + port - 7600;

function spawn([file = '', ...args]: readonly string[], env: Record<string, string> = {}): RunningProgram {
  const PATH = join(directory, 'bin') + delimiter + process.env['PATH'];
  return launch(file, args, { cwd: directory, env: { ...env, PATH }, input: '' });
}

function startContainer(
  file: string,
  name: string,
  command?: readonly string[],
  claim = `data-${name}`,
): RunningProgram {
  const pod = podOf(file);
  const [container] = pod.containers;
  const files = mountedFiles(pod, name, kustomization);
  const localize = (text: string): string =>
    files.get(text) ??
    text
      .replace(/^\/data\//, `${claim}/`)
      .replace(/^0\.0\.0\.0:(\d+)$/, (_, port: string) => `127.0.0.1:${portOf(name, Number(port))}`)
      .replaceAll(/(raft-\d)\.raft:7600/g, (_, peer: string) => `127.0.0.1:${portOf(peer, 7600)}`);
  const env = Object.entries({ ...environmentOf(container, name), ...(file === 'stateful-set.yaml' ? extraEnv : {}) });
  let line = command ?? [...(container.command ?? ['raft-server']), ...(container.args ?? [])];
  for (const mount of container.volumeMounts) {
    if (!pod.volumes.some((volume) => volume.name === mount.name && volume.emptyDir)) continue;
    mkdirSync(join(directory, mount.name), { recursive: true });
    line = line.map((word) => word.replaceAll(`${mount.mountPath}/`, `${mount.name}/`));
  }
  return spawn(line.map(localize), Object.fromEntries(env.map(([key, value]) => [key, localize(value)])));
}

async function succeed(program: RunningProgram): Promise<string> {
  const timer = setTimeout(() => program.kill('SIGKILL'), timeoutMs);
  const { code, stdout, stderr } = await program.ended.finally(() => clearTimeout(timer));
  expect(code, `${program.child.spawnargs.join(' ')}\n${stderr}`).toBe(0);
  return stdout;
}

const admin = async (command: string, settings = ''): Promise<string> =>
  succeed(startContainer('admin.yaml', 'raft-admin', ['sh', '-c', `${settings}exec ${command}`]));

async function get(pod: string, path: string): Promise<Response> {
  const token = readFileSync(join(directory, 'secrets/admin.token'), 'utf8').trim();
  return fetch(`http://127.0.0.1:${portOf(pod, 7700)}${path}`, { headers: { authorization: `Bearer ${token}` } });
}

async function waitUntilReady(names: Iterable<string>): Promise<void> {
  for (const name of names) {
    await vi.waitFor(async () => expect((await get(name, '/readyz')).status, `${name} is ready`).toBe(200));
  }
}

/** Like kubectl, this does not wait for the server, so the guide's next command must cope with one that is not up. */
function startPod(name: string): void {
  pods.set(name, startContainer('stateful-set.yaml', name));
}

/** The exit code is 0 only if the signal reaches the server, and not just the shell that started it. */
async function stopPod(name: string): Promise<void> {
  const pod = pods.get(name)!;
  pod.kill('SIGTERM');
  await succeed(pod);
  pods.delete(name);
}

async function scale(count: number): Promise<void> {
  const wanted = five.slice(0, count);
  await Promise.all([...pods.keys()].filter((name) => !wanted.includes(name)).map(stopPod));
  wanted.filter((name) => !pods.has(name)).forEach(startPod);
}

const deleteClaim = (claim: string): void => rmSync(join(directory, claim), { recursive: true });

async function kubectl(args: readonly string[], settings: string): Promise<unknown> {
  const is = (start: string): boolean => args.join(' ').startsWith(start);
  const last = args.at(-1) ?? '';
  if (is('apply -k .')) return scale(replicas);
  if (is('scale statefulset raft --replicas')) return scale(Number(last));
  if (is('rollout status')) return waitUntilReady(pods.keys());
  if (is('exec deploy/raft-admin --')) return admin(args.slice(3).join(' '), settings);
  if (is('exec -i deploy/raft-admin --')) return admin(args.slice(4).join(' '));
  if (is('cp')) return cpSync(join(directory, args[1]!), join(directory, `data-${last.replace(':/data', '')}`));
  if (is('exec raft-')) return succeed(startContainer('stateful-set.yaml', args[1]!, args.slice(3)));
  if (is('create -f recover.yaml')) return succeed(startContainer('recover.yaml', 'job', undefined, claimToRecover));
  // Stopping pods and running the job are synchronous here.
  if (is('wait') || is('delete job')) return undefined;
  if (is('delete pod')) return startPod(last);
  if (is('delete pvc -l app=raft')) {
    const claims = readdirSync(directory).filter((name) => name.startsWith('data-') && name !== last.split('!=')[1]);
    return claims.forEach(deleteClaim);
  }
  if (is('delete pvc data-')) {
    // Kubernetes keeps a claim until its pod has stopped.
    const claim = args[2] ?? '';
    await stopPod(claim.replace('data-', ''));
    return deleteClaim(claim);
  }
  if (!is('set env statefulset/raft')) throw new Error(`not simulated: kubectl ${args.join(' ')}`);
  for (const [name = '', value] of args.slice(3).map((pair) => pair.split('='))) {
    if (value === undefined) delete extraEnv[name.slice(0, -1)];
    else extraEnv[name] = value;
  }
  for (const name of [...pods.keys()].toSorted().toReversed()) {
    await stopPod(name);
    startPod(name);
    await waitUntilReady([name]);
  }
  return undefined;
}

/** Runs a shell block from a section of the guide. */
async function follow(heading: string, block = 0, edit = (text: string): string => text): Promise<void> {
  const section = guide.split(/\n##+ /).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const text = [...section.matchAll(/```sh\n([^`]+)\n```/g)][block]?.[1];
  if (text === undefined) throw new Error(`the guide has no block ${block} under "${heading}"`);
  for (const line of edit(text)
    .replaceAll(/ #.*/g, '')
    .replaceAll(/for pod in (.+); do (.+); done/g, (_, names: string, body: string) =>
      names
        .split(' ')
        .map((name) => body.replaceAll('$pod', name))
        .join('\n'),
    )
    .split(/\n| && /)) {
    // The redirection that these shell settings protect runs in the simulated `kubectl exec`, so they move there.
    const [, settings = '', command = line] = /^\((.*; )(kubectl exec .*)\)$/.exec(line) ?? [];
    const [program, ...args] = command.split(' ');
    if (program === 'kubectl') await kubectl(args, settings);
    else if (program === 'openssl') writeFileSync(join(directory, args.at(-1) ?? ''), randomBytes(32).toString('hex'));
    else if (program !== 'cd') await succeed(spawn(['sh', '-c', line]));
  }
}

const statusOf = async (pod: string): Promise<NodeStatus> => (await get(pod, '/status')).json() as Promise<NodeStatus>;

/** Expects that exactly these pods run, and that they are the ready voters of one cluster. */
async function expectCluster(voters: readonly string[], clusterUuid: NodeStatus['clusterUuid']): Promise<void> {
  expect([...pods.keys()].toSorted()).toEqual(voters);
  await waitUntilReady(voters);
  for (const pod of voters) {
    await vi.waitFor(async () =>
      expect(await statusOf(pod)).toMatchObject({ clusterUuid, membership: { voters, learners: [], outgoing: [] } }),
    );
  }
}

test('the guide installs, scales, repairs, recovers and restores a cluster', { timeout: 900_000 }, async (context) => {
  if (process.platform === 'win32') context.skip('needs a POSIX shell');
  context.onTestFailed(() => pods.forEach((pod, name) => console.error(`${name}:\n${pod.output()}`)));
  await follow('raft-server on Kubernetes');
  await admin('raft-client set greeting hello');
  await follow('Take a backup');
  await follow('Take a backup', 1);
  expect(readFileSync(join(directory, 'monday.backup'), 'latin1')).toContain('greeting');
  const { clusterUuid } = await statusOf('raft-0');
  await expectCluster(three, clusterUuid);

  const added = ['3.pem', '3.key', '4.pem', '4.key'].map((file) => `secrets/node-raft-${file}`);
  kustomization = {
    secretGenerator: kustomization.secretGenerator.map(({ name, files }) => ({
      name,
      files: name === 'raft-nodes' ? [...files, ...added] : files,
    })),
  };
  // The second scale-up reuses the volumes of the removed members.
  for (const voters of [five, three, five]) {
    replicas = voters.length;
    await follow('Scale', voters === five ? 0 : 1);
    await expectCluster(voters, clusterUuid);
  }

  const { storeId } = await statusOf('raft-1');
  await follow('A lost volume');
  await expectCluster(five, clusterUuid);
  expect((await statusOf('raft-1')).storeId).not.toBe(storeId);

  // The survivor is not an initial member, so all three of those start empty. With --peers, they would bootstrap.
  claimToRecover = 'data-raft-4';
  await follow('A lost majority', 0, (text) =>
    text
      .replaceAll('raft-2', 'raft-4')
      .replace('--replicas 3', '--replicas 5')
      .replace('members add', 'members add raft-2=raft-2.raft:7600 raft-3=raft-3.raft:7600'),
  );
  await expectCluster(five, (await statusOf('raft-4')).clusterUuid);
  expect(await admin('raft-client get greeting')).toBe('hello\n');

  await admin('raft-client set greeting later');
  await follow('Restore a backup');
  await follow('Restore a backup', 1);
  await expectCluster(three, (await statusOf('raft-0')).clusterUuid);
  expect(await admin('raft-client get greeting')).toBe('hello\n');

  extraEnv['RAFT_RESTORE_FROM'] = 'monday.backup';
  await follow('A lost volume');
  expect((await pods.get('raft-1')!.ended).stderr).toContain('set RAFT_JOIN=false');
});
