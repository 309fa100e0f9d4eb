import { describe, test } from 'vitest';
import { built, runInOwnNetwork } from '../support/own-network.js';
import { fileOf } from '../support/programs.js';

/**
 * `serve` starts a name server. Its function returns the last byte of a loopback address, an error code such as
 * `NXDOMAIN`, or undefined to drop the query.
 */
const prelude = `
  import { createSocket } from 'node:dgram';
  import dns from 'node:dns';
  import { once } from 'node:events';
  import { writeFileSync } from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  import { promisify } from 'node:util';
  import { createDiscovery, lookupHost } from ${built('net', 'internal')};
  async function serve(respond, host = '127.0.0.1') {
    const server = createSocket('udp4', async (query, { port, address }) => {
      const end = query.indexOf(0, 12) + 5;
      const name = query.toString('latin1', 13, end - 5).toLowerCase().replaceAll(/[^a-z]/g, '.');
      const family = query[end - 3] === 1 ? 4 : 6;
      const result = await respond(name, family);
      if (result === undefined) return;
      const data = family === 4 ? [127, 0, 0, result] : [...Array(15).fill(0), result];
      const code = { NODATA: 0, SERVFAIL: 2, NXDOMAIN: 3 }[result];
      const record = code === undefined ? [0xc0, 12, 0, query[end - 3], 0, 1, 0, 0, 0, 0, 0, data.length, ...data] : [];
      const head = [query[0], query[1], 0x85, 0x80 | (code ?? 0), 0, 1, 0, Number(code === undefined), 0, 0, 0, 0];
      server.send(Buffer.from([...head, ...query.subarray(12, end), ...record]), port, address);
    });
    await once(server.bind(53, host).unref(), 'listening');
  }
  const only = (known, byte = 9) => (name, family) => (name !== known ? 'NXDOMAIN' : family === 4 ? byte : 'NODATA');
  const withoutAAAA = (respond) => (name, family) => (family === 4 ? respond(name, family) : undefined);
  const discover = (source, options) => createDiscovery(source, options)().then(String, (error) => error.message);
  function useSystem(lookup) {
    dns.promises.lookup = lookup;
    syncBuiltinESMExports();
  }
  function useGetent(script) {
    writeFileSync('getent', '#!/bin/sh\\n' + script, { mode: 0o755 });
    process.env.PATH = process.cwd() + ':' + process.env.PATH;
  }`;

const files = {
  'resolv.conf': 'nameserver 127.0.0.1\nsearch a b c\noptions ndots:5 timeout:30 attempts:5\n',
  'nsswitch.conf': 'hosts: files dns\n',
};
const withMdns = { ...files, 'nsswitch.conf': 'hosts: files mdns4 [NOTFOUND=return] dns myhostname\n' };

describe.concurrent('discovery', () => {
  test.for<[title: string, program: string, found: string, files?: typeof files]>([
    [
      'finds a name after three search domains if AAAA queries are dropped',
      `await serve(withoutAAAA(only('app.test')));
       console.log(await discover('app.test:1,absent.test:1'));`,
      '127.0.0.9:1',
    ],
    [
      'finds a name if A queries are dropped',
      `await serve((name, family) => (family === 4 ? undefined : name === 'app.c' ? 1 : 'NXDOMAIN'));
       console.log(await discover('app:1'));`,
      '[::1]:1',
    ],
    [
      'prefers an earlier search domain that responds after a later one',
      `let release;
       const later = new Promise((resolve) => (release = resolve));
       await serve(async (name, family) => {
         if (name === 'app.a') await later;
         else setImmediate(release);
         return only(name, name === 'app.a' ? 2 : 3)(name, family);
       });
       console.log(await discover('app:1'));`,
      '127.0.0.2:1',
    ],
    [
      'waits for a slow search domain although a later one has the name',
      `await serve(async (name, family) => {
         if (name === 'app.a') await new Promise((resolve) => setTimeout(resolve, 2000));
         return only(name, name === 'app.a' ? 2 : 3)(name, family);
       });
       console.log(await discover('app:1'));`,
      '127.0.0.2:1',
    ],
    [
      'fails if a search domain is silent although a later one has the name',
      `await serve((name, family) => (name === 'app.a' && family === 4 ? undefined : only(name)(name, family)));
       console.log(await discover('app:1'));`,
      'cannot resolve app: no response for app.a',
    ],
    [
      'finds a full name if the search domains are silent',
      `await serve((name, family) => (name === 'app.test' ? only(name)(name, family) : undefined));
       console.log(await discover('app.test:1'));`,
      '127.0.0.9:1',
    ],
    [
      'follows a change of the name server, although the old one still responds',
      `await serve(only('app.a', 2));
       await serve(only('app.a', 3), '127.0.0.2');
       const before = await discover('app.a.:1');
       writeFileSync('resolv.conf', 'nameserver 127.0.0.2');
       console.log(before, await discover('app.a.:1'));`,
      '127.0.0.2:1 127.0.0.3:1',
    ],
    [
      'applies LOCALDOMAIN and RES_OPTIONS',
      `await serve((name, family) => only(name, { 'app.d': 2, 'app.x': 3 }[name] ?? 4)(name, family));
       Object.assign(process.env, { LOCALDOMAIN: 'd', RES_OPTIONS: 'ndots:1' });
       console.log(await discover('app:1,app.x:1'));`,
      '127.0.0.2:1,127.0.0.3:1',
    ],
    [
      'asks the system resolver if the name server fails, and never reports its earlier result',
      `await serve(() => 'SERVFAIL');
       useSystem(async () => [{ address: '127.0.0.5', family: 4 }]);
       const before = await discover('app.local:1');
       useSystem(() => Promise.reject(Object.assign(new Error('try again'), { code: 'EAI_AGAIN' })));
       console.log(before, (await discover('app.local:1')).includes('ESERVFAIL'));`,
      '127.0.0.5:1 true',
    ],
    [
      'asks the other name services if the name server is silent',
      `await serve(() => undefined);
       useGetent('[ "$*" = "-s hosts:mdns4 myhostname ahosts -- app.local" ] && printf "127.0.0.6 STREAM app\\\\n127.0.0.6 DGRAM\\\\n"');
       console.log(await discover('app.local:1'));`,
      '127.0.0.6:1',
      withMdns,
    ],
    [
      'lets the process exit after a lookup in which every source hangs',
      `await serve(() => undefined);
       useGetent('exec sleep 120');
       console.log(await discover('app.local:1', { timeoutMs: 1500 }));`,
      'cannot resolve app.local: no response within 1500 ms',
      withMdns,
    ],
  ])('%s', async ([, program, found, config = files], context) => {
    const { expect } = context;
    expect(await runInOwnNetwork(context, prelude + program, config)).toEqual({ stdout: `${found}\n`, stderr: '' });
  });
});

test.concurrent('a connection resolves a name after three search domains if AAAA queries are dropped', async (context) => {
  const { expect } = context;
  const program = `
    await serve(withoutAAAA(only('app.test')));
    useSystem(() => new Promise(() => {}));
    console.log(await promisify(lookupHost)('app.test', {}));`;
  expect(await runInOwnNetwork(context, prelude + program, files)).toEqual({ stdout: '127.0.0.9\n', stderr: '' });
});

test.concurrent('resolves names from the hosts file and search domains while other lookups block the system resolver', async (context) => {
  const { expect } = context;
  // The name server resolves near.example, ignores queries for "dead" names, and returns NXDOMAIN for the rest.
  const program = `
    import { createSocket } from 'node:dgram';
    import { once } from 'node:events';
    import { promisify } from 'node:util';
    import { lookupHost } from ${built('net', 'internal')};
    const server = createSocket('udp4', (query, { port, address }) => {
      if (query.includes('dead')) return;
      const end = query.indexOf(0, 12) + 5;
      const isKnown = query.includes('near\\x07example') && query[end - 3] === 1;
      const head = [query[0], query[1], 0x81, isKnown ? 0x80 : 0x83, 0, 1, 0, Number(isKnown), 0, 0, 0, 0];
      const record = isKnown ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 127, 0, 0, 9] : [];
      server.send(Buffer.from([...head, ...query.subarray(12, end), ...record]), port, address);
    });
    await once(server.bind(53, '127.0.0.1'), 'listening');
    const find = (name) => promisify(lookupHost)(name, {});
    const dead = ['dead-1.test', 'dead-2.test', 'dead-3.test'].map(find);
    console.log(String(await Promise.race([Promise.all(['listed.test', 'near'].map(find)), ...dead])));
    // A normal exit would wait for the blocked lookup threads.
    process.kill(process.pid, 'SIGKILL');`;
  expect(await runInOwnNetwork(context, program)).toEqual({ stdout: '127.0.0.8,127.0.0.9\n', stderr: '' });
});

test.concurrent('raft-client exits without waiting for a name server that does not respond', async (context) => {
  const { expect } = context;
  const client = fileOf('client');
  const source = `
    import { spawnSync } from 'node:child_process';
    import { createSocket } from 'node:dgram';
    import { once } from 'node:events';
    await once(createSocket('udp4').bind(53, '127.0.0.1').unref(), 'listening');
    const args = [${JSON.stringify(client)}, 'get', 'k', '--peers', 'dead.test.:1', '--transport', 'tcp', '--timeout', '300'];
    const { status, stderr } = spawnSync(process.execPath, args, { env: {}, timeout: 60_000, killSignal: 'SIGKILL' });
    console.log(status, String(stderr));`;
  expect((await runInOwnNetwork(context, source)).stdout).toMatch(/^1 raft-client: .*dead\.test/);
});

describe.concurrent.for(['tcp', 'grpc'])('a %s transport on a name that resolves to loopback', (kind) => {
  const hosts = '127.0.0.1 localhost\n127.0.1.1 a\n127.0.0.2 near\n10.9.0.2 b\n';
  /** Each node has its own port. The clock runs ten times faster than real time. */
  const program = `
    import { execSync } from 'node:child_process';
    import { appendFileSync } from 'node:fs';
    import { connect } from 'node:net';
    import { systemClock } from ${built('core')};
    import { ${kind}Transport as create } from ${built(`transport-${kind}`)};
    execSync('ip link add lan type veth peer name wan && ip addr add 10.9.0.1/24 dev lan && ip addr add 10.8.0.1/24 dev wan');
    execSync('ip link set lan up && ip link set wan up');
    const real = systemClock();
    const clock = { ...real, now: () => real.now() * 10, setTimer: (at, task) => real.setTimer(at / 10, task) };
    const nodes = [];
    async function start(listen, members) {
      const node = { port: Number(listen.split(':')[1]), warnings: [] };
      let warned;
      node.warned = new Promise((resolve) => (warned = resolve));
      const logger = (level, message, { event } = {}) => event === 'listen_loopback' && warned(node.warnings.push(message));
      node.transport = create({ nodeId: '0', clusterId: 'c', listen, logger, clock, insecure: true });
      await node.transport.start();
      node.transport.setPeers('g', new Map(Object.entries(members)));
      nodes.push(node);
      return node;
    }
    const accepts = (host, port) => new Promise((resolve) => {
      const socket = connect(port, host, () => resolve(Boolean(socket.destroy()))).on('error', () => resolve(false));
    });
    await start('localhost:1', ['localhost:1', 'b:99']);
    await start('127.0.1.1:2', ['127.0.1.1:2', 'b:99']);
    await start('a:3', ['a:3', 'near:99', '10.9.0.1:99']);
    const warning = [
      await start('a:4', ['a:4', 'b:99']),
      await start('a:5', ['a:5', 'late:99']),
      await start('a:6', ['proxy:6', 'b:99']),
      await start('a:7', []),
    ];
    await warning[3].warned;
    appendFileSync('hosts', '10.9.0.3 late\\n');
    await Promise.all(warning.map(({ warned }) => warned));
    for (const { port, warnings, transport } of nodes) {
      const open = [await accepts('10.9.0.1', port), await accepts('10.8.0.1', port)];
      console.log(port, ...open, ...warnings.map((text) => text.split(';')[0]));
      await transport.close();
    }`;

  test('also listens toward remote peers only if the membership has that name, and otherwise warns', async (context) => {
    const { expect } = context;
    const cause = 'a resolves to the loopback address 127.0.1.1 on this machine, so';
    const { stdout, stderr } = await runInOwnNetwork(context, program, { hosts });
    expect(stderr).toBe('');
    expect(stdout.trim().split('\n')).toEqual([
      '1 false false',
      '2 false false',
      '3 false false',
      `4 true false ${cause} this node also listens on 10.9.0.1:4 for its peers`,
      `5 true false ${cause} this node also listens on 10.9.0.1:5 for its peers`,
      `6 false false ${cause} the peer at b:99 cannot connect to this node directly`,
      `7 false false ${cause} other machines cannot connect to this node`,
    ]);
  });
});
