// A cluster that listens on the network without TLS or tokens gets tokens during an upgrade, under load, with each member on its own
// machine.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { knowsCommit } from '../../../scripts/earlier.mjs';
import { root } from '../../repo/files.js';
import { builtRelease, previousRelease } from '../../support/releases.js';
import { swept } from '../../support/tier.js';
import { Network, stop } from '../support/machines.js';
import type { Machine } from '../support/machines.js';
import { fileOf } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const ids = ['1', '2', '3'];
const peers = Object.fromEntries(ids.map((id) => [id, `host-${id}:7001`]));
const addresses = Object.values(peers);
const peerList = ids.map((id) => `${id}=${peers[id]}`).join();
const clusterToken = 'a-cluster-token-for-tests';

/** The settings that one rolling restart gives to the members. */
type Stage = 'open' | 'insecure' | 'optional tokens' | 'tokens';

interface Subject {
  readonly name: string;
  readonly transport: 'grpc' | 'tcp';
  command(checkout: string, id: string, stage: Stage, adminToken: string): string;
}

const application = (checkout: string, role: string, options: object): string =>
  `node "${join(import.meta.dirname, '../support/writing-app.mjs')}" "${checkout}" ${role} '${JSON.stringify(options)}'`;

function server(name: string, transport: Subject['transport'], members: (id: string) => string): Subject {
  const tokens = '--auth-tokens tokens --cluster-token-file cluster.token';
  const flags = {
    open: '',
    insecure: '--insecure',
    'optional tokens': `${tokens} --cluster-token-optional`,
    tokens,
  };
  return {
    name,
    transport,
    command: (checkout, id, stage) =>
      `node "${fileOf('server', checkout)}" ${members(id)} --transport ${transport} --storage simplefile --data data ${flags[stage]}`,
  };
}

function embedded(name: string, members: (id: string) => object): Subject {
  return {
    name,
    transport: 'tcp',
    command(checkout, id, stage, admin) {
      const tokens = { clusterToken, clientTokens: { admin } };
      const options = {
        open: {},
        insecure: { insecure: true },
        'optional tokens': { ...tokens, insecure: true },
        tokens,
      };
      return application(checkout, 'member', { ...members(id), directory: 'data', ...options[stage] });
    },
  };
}

const cases = [
  ...swept([
    embedded('joinCluster with discover', () => ({ discover: 'raft.internal:7001' })),
    embedded('joinCluster with peers', (id) => ({ id, peers })),
  ]),
  ...swept([
    server('raft-server with --peers', 'grpc', (id) => `--id ${id} --peers ${peerList}`),
    server('raft-server with --discover', 'tcp', () => '--discover raft.internal:7001'),
  ]),
];

const acknowledgedBy = ({ output }: RunningProgram): string[] => output().match(/^load\/[\w-]{36}$/gm) ?? [];

function filesOf(machine: Machine): Record<string, string> {
  const directory = machine.pathOf('data');
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(directory, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(directory, name), 'base64')]));
}

test.for(cases)(
  '$name loses no write in an upgrade that adds tokens',
  { timeout: 600_000 },
  async (subject, context) => {
    context.skip(!knowsCommit(previousRelease), `this clone does not contain commit ${previousRelease}`);
    const network = new Network(context);
    const old = await builtRelease(previousRelease);
    const operator = network.add();
    const token = (await operator.run('raft-server token --name admin --role admin --add-to tokens')).trim();
    const variables: Record<string, string> = {
      RAFT_PEERS: addresses.join(),
      RAFT_TRANSPORT: subject.transport,
      RAFT_TIMEOUT: '60s',
    };

    const writers: RunningProgram[] = [];
    function start(machine: Machine, command: string): RunningProgram {
      writers.push(machine.start(command));
      return writers.at(-1)!;
    }
    const members = ids.map((id) => {
      const machine = network.add(`host-${id}`, 'raft.internal');
      machine.write('tokens', readFileSync(operator.pathOf('tokens')));
      machine.write('cluster.token', clusterToken);
      return { id, machine, program: start(machine, subject.command(old, id, 'insecure', token)) };
    });
    // The client stays on the previous release.
    const startClient = (credentials: object): RunningProgram =>
      start(operator, application(old, subject.transport, { peers: addresses, ...credentials }));
    let client = startClient({});

    async function waitForMembers(): Promise<void> {
      await operator.run('raft-client members wait', variables);
      await client.says(new RegExp(`^(load/.*\\n){${acknowledgedBy(client).length + 10}}`));
      for (const { program } of members) await program.says(/"event":"up"|^load\//m);
    }
    await waitForMembers();

    const [first] = members as [(typeof members)[number]];
    await stop(first.program);
    const files = filesOf(first.machine);
    const refused = await first.machine.start(subject.command(root, first.id, 'open', token)).ended;
    expect(refused).toMatchObject({
      code: expect.toBeOneOf([1, 2]),
      stderr: expect.stringContaining('cannot listen on'),
    });
    expect(Object.keys(files)).not.toEqual([]);
    expect(filesOf(first.machine)).toEqual(files);
    first.program = start(first.machine, subject.command(old, first.id, 'insecure', token));
    await waitForMembers();

    for (const stage of ['optional tokens', 'tokens'] as const) {
      if (stage === 'optional tokens') {
        await stop(client);
        client = startClient({ token });
        variables['RAFT_TOKEN'] = token;
      }
      for (const member of members) {
        await stop(member.program);
        member.program = start(member.machine, subject.command(root, member.id, stage, token));
        await waitForMembers();
      }
    }

    await stop(client);
    const acknowledged = writers.flatMap(acknowledgedBy);
    const stored = new Set(
      (await operator.run('raft-client list load/ --limit 1000000', variables)).match(/load\/[\w-]{36}/g),
    );
    expect(acknowledged.filter((key) => !stored.has(key))).toEqual([]);
    await operator.run('raft-client check', variables);
    const { RAFT_TOKEN: _token, ...anonymous } = variables;
    const outcome = await operator.start('raft-client set key value', anonymous).ended;
    expect(outcome).toMatchObject({ stdout: '', stderr: expect.stringContaining('token') });
    // A failed write would have ended an application.
    for (const { program } of members) expect(program.child.exitCode).toBeNull();
    console.log(`${subject.name}: ${acknowledged.length} writes acknowledged, none lost`);
  },
);
