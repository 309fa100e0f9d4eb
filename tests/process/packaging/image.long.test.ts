import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { read, root } from '../../repo/files.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { buildah, container, isolatedNetwork } from '../support/containers.js';
import { launch } from '../support/programs.js';

interface Service {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ports: readonly [string];
  readonly volumes: readonly [string];
}

const { services } = parse(read('apps/server/deploy/compose.yaml'), { merge: true }) as {
  services: Record<string, Service>;
};
const defaultBase = /^ARG BASE=(.+)/m.exec(read('apps/server/deploy/Dockerfile'))![1]!;
/** A local Node.js image. The test does not pull it. */
const base = process.env['RAFT_BASE_IMAGE'] ?? defaultBase;

const works = (file: string, ...args: string[]): boolean => spawnSync(file, args).status === 0;

/** A script that publishes a container's port, as a container engine would. */
const forwarder = `
  const [host, port, innerPort, innerHost] = process.argv.slice(1);
  net
    .createServer((socket) => stream.pipeline(socket, net.connect(innerPort, innerHost), socket, () => {}))
    .listen(port, host, () => console.log('published'));`;

test(
  'three containers configured as in the Compose file serve requests and keep their data',
  { timeout: 1_800_000 },
  async (context) => {
    if (!works('unshare', '--net', 'ip', 'link')) return context.skip('needs root and iproute2');
    if (!works('buildah', 'inspect', '--type=image', base)) return context.skip(`needs buildah with the image ${base}`);

    const image = await build(base);
    const entrypoint: string[] = JSON.parse(buildah('inspect', '--type=image', image)).OCIv1.config.Entrypoint;
    const folder = temporaryDirectory();
    const addHost = isolatedNetwork();
    const nodes = Object.entries(services).map(([name, service]) => ({ name, ...service, host: addHost() }));
    writeFileSync(join(folder, 'hosts'), nodes.map(({ name, host }) => `${host.address} ${name}\n`).join(''));
    for (const { volumes } of nodes) createVolume(image, join(folder, volumes[0]));
    const up = () =>
      nodes.map(({ host, command, environment, volumes }) => {
        const mounts = [...volumes, 'hosts:/etc/hosts'].map((volume) => join(folder, volume));
        const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
        return host.start(...container(image, mounts), 'env', ...variables, ...entrypoint, ...command.split(' '));
      });

    // The user's machine sees the published ports but cannot resolve the container names.
    const user = addHost();
    for (const { ports, host } of nodes)
      await user.start(process.execPath, '-e', forwarder, ...ports[0].split(':'), host.address).says(/published/);
    const addresses = nodes.map(({ ports }) => ports[0].replace(/:\d+$/, ''));
    const inImage = container(image, []);
    let servers = up();
    const client = async (peers: string, ...args: string[]): Promise<string> => {
      const outcome = await user.start(...inImage, 'raft-client', ...args, '--peers', peers, '--timeout=60000').ended;
      if (outcome.code !== 0) throw new Error(outcome.stderr + servers.map((server) => server.output()).join(''));
      console.log(`raft-client ${args.join(' ')} --peers ${peers}\n${outcome.stdout}`);
      return outcome.stdout.trim();
    };

    for (const [at, address] of addresses.entries()) {
      expect(await client(address, 'set', 'key', `value-${at}`)).toBe('ok');
      expect(await client(address, 'get', 'key')).toBe(`value-${at}`);
    }
    expect((await client(addresses.join(), 'status')).match(/\b(leader|follower)\b/g)).toHaveLength(3);

    for (const { kill } of servers) kill('SIGKILL');
    await Promise.all(servers.map(({ ended }) => ended));
    servers = up();
    expect(await client(addresses.join(), 'get', 'key')).toBe('value-2');
  },
);

async function build(from: string): Promise<string> {
  const image = `localhost/raft-test-${process.pid}`;
  const flags = [
    '--isolation=chroot',
    '--pull-never',
    '--no-cache',
    '--force-rm',
    `--build-arg=BASE=${from}`,
    `--tag=${image}`,
  ];
  const builder = launch('buildah', ['build', ...flags, '-f', 'apps/server/deploy/Dockerfile', '.'], { cwd: root });
  onTestFinished(() => builder.kill('SIGTERM'));
  if ((await builder.ended).code !== 0) throw new Error(builder.output());
  onTestFinished(() => void buildah('rmi', image));
  return image;
}

/** Creates a volume (`FOLDER:PATH`) as a copy of that path in the image, preserving ownership. */
function createVolume(image: string, volume: string): void {
  const [folder = '', path = ''] = volume.split(':');
  const name = buildah('from', '--pull-never', image);
  try {
    execFileSync('cp', ['-a', join(buildah('mount', name), path), folder]);
  } finally {
    buildah('rm', name);
  }
}
