// Compares the manifests in examples/deploy/kubernetes with each other, and with the web server that
// they run. web-server.long.test.ts runs a rollout of the Deployment.
import { describe, expect, it } from 'vitest';
import { read } from '../repo/files.js';
import { blocksOf } from './documents.js';
import { dataVolumeOf, manifestOf, page, valueOf } from './kubernetes.js';

const serverPage = 'docs/operations/deploying-an-application.md';
const server = blocksOf(serverPage)[0]!.text;
const service = manifestOf('Service', 'app-raft');

it('the Service lists the address of every pod, even before it is ready', () => {
  expect(service.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
});

describe.each(['StatefulSet', 'Deployment'] as const)('the %s', (kind) => {
  const { selector, template } = manifestOf(kind).spec;
  const [container] = template.spec.containers;

  it('has pods that match every selector', () => {
    const selectors = [
      selector.matchLabels,
      service.spec.selector,
      manifestOf('PodDisruptionBudget').spec.selector.matchLabels,
      ...template.spec.topologySpreadConstraints.map(({ labelSelector }) => labelSelector.matchLabels),
    ];
    for (const labels of selectors) expect(labels).toEqual(template.metadata.labels);
  });

  it('sets exactly the variables that the server reads', () => {
    const names = [...server.matchAll(/process\.env\['(\w+)'\]/g)].map(([, name]) => name);
    expect(new Set(container.env.map(({ name }) => name))).toEqual(new Set(names));
  });

  it('takes the cluster token from the Secret that the page creates', () => {
    const { name, key } = container.env.find((variable) => variable.name === 'CLUSTER_TOKEN')!.valueFrom!.secretKeyRef;
    expect(read(page)).toContain(`kubectl create secret generic ${name} --from-literal=${key}=`);
  });

  it('discovers its pods through the Service, on a port that the web server leaves free', () => {
    const [host, port] = valueOf(container, 'DISCOVER')!.split(':');
    expect(host).toBe(service.metadata.name);
    expect(port).toMatch(/^\d+$/);
    expect(server).not.toContain(`.listen(${port})`);
  });

  it('probes the readiness endpoint of the server', () => {
    const { path, port } = container.readinessProbe.httpGet;
    expect(server).toContain(`request.url === '${path}'`);
    expect(server).toContain(`.listen(${port})`);
  });

  it('leaves the server enough time to stop after the preStop hook', () => {
    const [, needed] = /allow (\d+) s between the stop signal and `SIGKILL`/.exec(read(serverPage))!;
    const left = template.spec.terminationGracePeriodSeconds - container.lifecycle.preStop.sleep.seconds;
    expect(left).toBeGreaterThanOrEqual(Number(needed));
  });
});

it('the StatefulSet belongs to the Service, and keeps its data on a claimed volume', () => {
  const { serviceName, template, volumeClaimTemplates } = manifestOf('StatefulSet').spec;
  expect(serviceName).toBe(service.metadata.name);
  expect(volumeClaimTemplates.map(({ metadata }) => metadata.name)).toEqual([
    dataVolumeOf(template.spec.containers[0]),
  ]);
});

it('the Deployment keeps its data on a volume that survives a crash of the container', () => {
  const { containers, volumes } = manifestOf('Deployment').spec.template.spec;
  expect(volumes).toEqual([{ name: dataVolumeOf(containers[0]), emptyDir: {} }]);
});

it('the Deployment replaces one pod at a time, and only after the new pod has stayed ready', () => {
  const { minReadySeconds, strategy } = manifestOf('Deployment').spec;
  expect(strategy.rollingUpdate).toEqual({ maxSurge: 1, maxUnavailable: 0 });
  expect(minReadySeconds).toBeGreaterThan(0);
});

it('the archiver runs alone on its own volume, and connects to the StatefulSet without being discovered', () => {
  const { metadata, spec } = manifestOf('StatefulSet');
  const archiver = manifestOf('Deployment', 'archiver').spec;
  const [container] = archiver.template.spec.containers;
  expect(archiver).toMatchObject({ replicas: 1, strategy: { type: 'Recreate' } });
  expect(archiver.template.metadata.labels).toEqual(archiver.selector.matchLabels);
  expect(archiver.template.metadata.labels).not.toMatchObject(service.spec.selector);

  const [, port] = valueOf(spec.template.spec.containers[0], 'DISCOVER')!.split(':');
  const pods = Array.from({ length: spec.replicas }, (_, n) => `${metadata.name}-${n}.${spec.serviceName}:${port}`);
  expect(valueOf(container, 'RAFT_PEERS')).toBe(pods.join());

  const { name, mountPath } = container.volumeMounts[0]!;
  const claimName = manifestOf('PersistentVolumeClaim', 'archive').metadata.name;
  expect(archiver.template.spec.volumes).toEqual([{ name, persistentVolumeClaim: { claimName } }]);
  const command = (action: string) => ['node_modules/.bin/raft-client', 'archive', action, `${mountPath}/archive`];
  expect(container).toMatchObject({
    command: command('run'),
    // Kubernetes repeats the command, so it must not accept whichever cluster responds. Consumers may have another uid.
    args: expect.arrayContaining(['--accept=$(ACCEPT)', '--group-readable']),
    readinessProbe: { exec: { command: command('status') } },
  });
  expect(valueOf(container, 'ACCEPT')).toBe('none');
  expect(archiver.template.spec).toHaveProperty('securityContext.fsGroup');
});
