import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { text } from '@raft/cli/internal';
import { describeConfig } from '../src/flags/config-file.js';
import { readFlags } from '../src/flags/flags.js';
import type { Environment, CommandLine } from '@raft/cli/internal';
import { program, readOptions } from '../src/node/options.js';

const directory = mkdtempSync(join(tmpdir(), 'raft-config-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function read(text: string, args: readonly string[] = [], env: Environment = {}): Promise<CommandLine> {
  const file = join(directory, 'raft.yaml');
  writeFileSync(file, text);
  const given = await readFlags(program, ['--config', file, ...args], env, '1.2.3');
  if (typeof given === 'string') throw new Error(`shown: ${given}`);
  return given;
}

const cluster = `
id: 007
peers:
  007: 127.0.0.1:7001
  2: 127.0.0.1:7002
cluster-id: 1.10  # a string, although it looks like a number
http-hosts: [one.example, two.example]
lease-reads: yes
`;

describe('the --config file', () => {
  it('sets flags from strings, lists and maps', async () => {
    expect(readOptions(await read(cluster))).toMatchObject({
      id: '007',
      clusterId: '1.10',
      leaseReads: true,
      httpHosts: ['one.example', 'two.example'],
      peers: new Map([
        ['007', '127.0.0.1:7001'],
        ['2', '127.0.0.1:7002'],
      ]),
    });
  });

  it('may be JSON', async () => {
    const json = JSON.stringify({ id: '1', peers: '1=127.0.0.1:7001', 'heartbeat-interval': 20, 'lease-reads': true });
    expect(readOptions(await read(json))).toMatchObject({ id: '1', heartbeatIntervalMs: 20, leaseReads: true });
  });

  it('has lower precedence than the environment and the command line', async () => {
    const values = await read('priority: 1\nhttp: h:1\nlisten: l:1', ['--priority', '3'], {
      RAFT_PRIORITY: '2',
      RAFT_HTTP: 'h:2',
    });
    expect(['priority', 'http', 'listen'].map((flag) => values.get(text(flag, '')))).toEqual(['3', 'h:2', 'l:1']);
  });

  it.each([
    ['heartbeat: 1', /raft\.yaml: unknown option heartbeat; did you mean heartbeat-interval\?$/],
    ['config: more.yaml', /raft\.yaml: unknown option config/],
    ['id: [', /raft\.yaml is not valid YAML: .* at line 1/],
    ['just a text', /raft\.yaml must map flag names to values, such as "id: 1"$/],
    ['peers: { 1: { host: a } }', /raft\.yaml: peers is nested too deeply/],
    ['id: 1\nid: 2', /raft\.yaml is not valid YAML: Map keys must be unique/],
  ])('is rejected with the location and a fix: %s', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it('is rejected before its depth or length can exhaust the parser', async () => {
    await expect(read(`id: ${'['.repeat(100)}`)).rejects.toThrow(/raft\.yaml is nested too deeply/);
    await expect(read(`id: [${'a,'.repeat(5000)}]`)).rejects.toThrow(/raft\.yaml is too long/);
  });

  it('is named in errors about invalid values and read failures', async () => {
    const values = await read(`${cluster}priority: much`);
    expect(() => readOptions(values)).toThrow(/^invalid --config .*raft\.yaml: priority/);
    await expect(readFlags(program, [], { RAFT_CONFIG: join(directory, 'none') }, '1')).rejects.toThrow(
      /^cannot read RAFT_CONFIG .*none \(ENOENT\)$/,
    );
  });

  it.each(['tls-ca', 'tls-cert', 'tls-key', 'auth-tokens', 'cluster-token-file'])(
    'is printed with the value of %s only if that value is an existing file',
    async (flag) => {
      const print = async (path: string) => describeConfig(program, await read('', [`--${flag}`, path]));
      expect(await print('a secret')).toContain(`\n${flag}: "(no such file)" # --${flag}\n`);
      expect(await print(import.meta.filename)).toContain(JSON.stringify(import.meta.filename));
    },
  );

  it('can be generated with --print-config, which shows the source of each value', async () => {
    const values = await read(cluster, ['--priority', '3'], { RAFT_HTTP: '127.0.0.1:0' });
    const printed = describeConfig(program, values);
    expect(printed).toMatch(/^priority: "3" # --priority$/m);
    expect(printed).toMatch(/^http: "127\.0\.0\.1:0" # RAFT_HTTP$/m);
    expect(printed).toMatch(/^# log-level: info$/m);
    expect(readOptions(await read(printed))).toEqual(readOptions(values));
  });
});
