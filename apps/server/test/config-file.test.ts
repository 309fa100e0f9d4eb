import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { text } from '@raft/cli/internal';
import { configurableFlags, describeConfig } from '../src/flags/config-file.js';
import { readFlags } from '../src/flags/flags.js';
import type { Environment, CommandLine } from '@raft/cli/internal';
import { program, readOptions } from '../src/node/options.js';

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'raft-config-')));
afterAll(() => rmSync(directory, { recursive: true }));

async function read(
  text: string | Uint8Array,
  args: readonly string[] = [],
  env: Environment = {},
): Promise<CommandLine> {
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
    ['id: 1\nid: 2', /raft\.yaml has the key id twice/],
    ['{"id": 1, "id": null}', /has the key id twice/],
    ['peers: {1: "a:1", "1": "b:1"}', /has the key 1 twice/],
    [
      'tls:\n  ca: x',
      /unknown option tls; options are not nested: set tls-ca, tls-cert, tls-key, tls-crl, tls-client-auth at the top level$/,
    ],
    ['cluster-token: x', /did you mean cluster-token-file\?$/],
    ['auth:\n  tokens: x', /did you mean auth-tokens\?$/],
    ['secure: true', /unknown option secure; see .* --help for the names$/],
    ['ssl: ~', /unknown option ssl; see .* --help for the names$/],
    ['__proto__: {id: 1}', /unknown option __proto__/],
    ['auth-tokens:', /auth-tokens is empty; set a file name$/],
    ['data: true', /data must be a single value, not the YAML value true/],
    ['id: .inf', /id must be a single value, not the YAML value \.inf/],
    ['%YAML 1.1\n---\nid: no', /id must be a single value, not the YAML value no/],
    ['data: [a, b]', /data must be a single value, not a list/],
    ['data: {a: b}', /data must be a single value, not a map/],
    ['data: {{ .Values.data }}', /has a key that is not a name/],
    ['priority: [1]', /priority must be a single value, not a list/],
    ['http-hosts: [a, ~]', /http-hosts is missing a value/],
    ['http-hosts: {a: b}', /http-hosts must be a single value, not a map/],
    ['http-hosts: |\n  a\n  b', /http-hosts has several lines; it must be a list/],
    ['tls-key: |\n  BEGIN\n  secret', /tls-key has several lines; it must be one line, such as the name of a file$/],
    ['peers:\n  1:', /peers: 1 is missing a value/],
    ['peers: {null: "a:1"}', /has a key that is not a name/],
    ['peers: {1: "a:1,2=b:1"}', /contains a comma/],
    ['peers: [{id: 1, host: a, port: 1}]', /peers has an invalid list item/],
    ['data: !env DATA', /line 1 has an unsupported YAML tag/],
    ['data: !!binary eA==', /has an unsupported YAML tag/],
    ['peers: !!set {a}', /has an unsupported YAML tag/],
    ['priority: !!int much', /has an unsupported YAML tag/],
    ['```yaml\nid: 1\n```', /has a Markdown code fence/],
    ['id: 1\n---\nid: 2', /has a second YAML document at line 2/],
    ['http-hosts: *.example', /has an alias without an anchor/],
    ['<<: text', /has a merge key \(<<\) whose value is not a map/],
    ['data: |secret', /is not valid YAML: Block scalar header includes extra characters at line 1$/],
  ])('is rejected with the location and a fix: %s', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it.each([
    ['after a key', 'id: 1\nstorage:_level\ndata: a', 2],
    ['after the only key', 'id:_1', 1],
    ['before a colon', '# a_comment\nid_: 1', 2],
    ['as indentation', 'data: "a_b"\npeers:\n__1: a:1', 3],
    ['as indentation in JSON', '{\n__"id": 1\n}', 2],
  ])('is rejected with the line of a no-break space %s', async (_, text, line) => {
    await expect(read(text.replaceAll('_', '\u00A0'))).rejects.toThrow(`line ${line} has a no-break space (U+00A0)`);
  });

  it.each([
    ['after a dash', 'http-hosts:\n  -_a'],
    ['before a comment', 'id: 1\ndata: a_# comment'],
  ])('warns of a no-break space that becomes part of a value %s', async (_, text) => {
    const line = await read(text.replaceAll('_', '\u00A0'));
    expect(line.warnings()).toEqual([expect.stringContaining('line 2 has a no-break space (U+00A0)')]);
  });

  it.each([
    ['// the first node\n{\n"id": "1"\n}', 1, '//'],
    ['{\n  //"token": "secret",\n  "id": "1"\n}', 2, '//'],
    ['{\n  "id": "1", // it\'s first\n  "data": "a"\n}', 2, '//'],
    ['{\n  "data": "a // b",\n  "id": "1"// first\n}', 3, '//'],
    ['{"id": "1"}\n// the end', 2, '//'],
    ['/**\n * The first node\n */\n{"id": "1"}', 1, '/*'],
    ['{\n  /* first */ "id": "1"\n}', 2, '/*'],
    ['# a // b\n// first\nid: 1', 2, '//'],
  ])('is rejected with the line of a JavaScript comment: %j', async (text, line, start) => {
    await expect(read(text)).rejects.toHaveProperty(
      'message',
      `--config ${join(directory, 'raft.yaml')}: line ${line} has a ${start} comment, which JSON and YAML do not allow; use a # comment`,
    );
  });

  it.each(['null // none', '1/* first */'])('keeps a comment that is part of the value %s, and warns', async (data) => {
    const line = await read(`{\n"data": ${data}\n}`);
    expect(line.raw(text('data', ''))).toBe(resolve(directory, data));
    expect(line.warnings()).toEqual([expect.stringMatching(/line 2 has a \/[/*] comment/)]);
  });

  it.each([
    'data: //server/share',
    'data: /a//b/*',
    'discover: srv://a.example',
    '{"data": "a // b /* c */"}',
    '{\n"id": "1", # a // b\n"http-hosts": ["a",],\n}',
  ])('is accepted without a warning: %j', async (text) => {
    expect((await read(text)).fileWarnings).toEqual([]);
  });

  it('is rejected with the line of another Unicode space', async () => {
    await expect(read('id:\u30001')).rejects.toThrow('line 1 has a Unicode space (U+3000)');
  });

  it('is rejected before its depth or length can exhaust the parser', async () => {
    await expect(read(`id: ${'['.repeat(100)}`)).rejects.toThrow(/raft\.yaml is nested too deeply/);
    await expect(read(`id: [${'a,'.repeat(5000)}]`)).rejects.toThrow(/raft\.yaml is too long/);
  });

  const bomb = Array.from({ length: 30 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`).join('\n');
  it.each([
    ['blanks in a value', `id: 1${' '.repeat(100_000)}x`, /is too long/],
    ['blank lines', '\n'.repeat(1_000_000), /is too long/],
    ['brackets', '['.repeat(1_000_000), /is nested too deeply/],
    ['an alias bomb', `a0: &a0 x\n${bomb}`, /has more than 100 aliases/],
    ['a circular merge', '&a {<<: *a}', /has more than 100 aliases, or a circular one/],
    ['aliases of a long value', `id: &a ${'x'.repeat(60_000)}\nhttp-hosts: [*a, *a]`, /is too long/],
  ])('is rejected if it is oversized: %s', async (_, text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it('is rejected by its size before it is read', async () => {
    const file = join(directory, 'sparse.yaml');
    writeFileSync(file, '');
    truncateSync(file, 2 ** 21);
    await expect(readFlags(program, ['--config', file], {}, '1')).rejects.toThrow(/sparse\.yaml is larger than 1 MiB/);
  });

  const accented = `${cluster}storage: level\ndata: m\u00fcller\n`;
  it.each([
    ['UTF-8 with a BOM', Buffer.from(`\ufeff${accented}`)],
    ['UTF-16LE with CRLF', Buffer.from(`\ufeff${accented.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${accented}`, 'utf16le').swap16()],
    ['CR line endings', Buffer.from(accented.replaceAll('\n', '\r'))],
  ])('may be saved as %s', async (_, bytes) => {
    expect(readOptions(await read(bytes))).toEqual(readOptions(await read(accented)));
  });

  it('is rejected if it is not valid UTF-8', async () => {
    await expect(read(Buffer.from(accented, 'latin1'))).rejects.toThrow(/raft\.yaml is not valid UTF-8/);
  });

  it.each([
    ['data: ~\nhttp: null\npriority:\njoin: NULL\nauth-tokens: ~\nhttp-hosts: []', {}],
    ['{"data": null, "cluster-id": null}', {}],
    ['data: /a\u00A0b # c:\u00A0d\nid: "e:\u00A0#"', { data: '/a\u00A0b', id: 'e:\u00A0#' }],
    ['---\n# only comments\n...', {}],
    ['data: "~"\nid: "null"\ncluster-id: !!str true', { data: '~', id: 'null', 'cluster-id': 'true' }],
    ['id: 0x10\ncluster-id: 1e3\ndata: 12e4567', { id: '0x10', 'cluster-id': '1e3', data: join(directory, '12e4567') }],
    ['{"id": 12345678901234567890}', { id: '12345678901234567890' }],
    ['priority: 0x10\nmax-frame-bytes: 6.7108864e+07', { priority: '16', 'max-frame-bytes': '67108864' }],
    ['listen: &a h:1\nadvertise: *a', { listen: 'h:1', advertise: 'h:1' }],
    ['id: 1\n<<: [{id: 2, data: a}, {data: b}]', { id: '1', data: join(directory, 'a') }],
    ['peers: {<<: {1: "a:1", 2: "b:1"}, 2: "c:1"}', { peers: '2=c:1,1=a:1' }],
    ['peers: {007: "a:1", 7: "b:1"}', { peers: '007=a:1,7=b:1' }],
    ['peers:\n- 1: a:1\n- id: 1.10\n  address: b:1\n- 3=c:1', { peers: '1=a:1,1.10=b:1,3=c:1' }],
    ['peers: |-\n  1=a:1,\n  2=b:1\ndata: >-\n  a\n  b', { peers: '1=a:1,\n2=b:1', data: join(directory, 'a b') }],
  ])('keeps the meaning of %j', async (text, expected) => {
    const line = await read(text);
    const given = configurableFlags(program).filter((flag) => line.raw(flag) !== undefined);
    expect(Object.fromEntries(given.map((flag) => [flag.name, line.raw(flag)]))).toEqual(expected);
  });

  it('accepts durations and sizes with units', async () => {
    const units = 'heartbeat-interval: 0.2s\nelection-timeout: 1-2s\nsession-timeout: 1d\nmax-memory: 1 GiB';
    const line = await read(`${cluster}${units}`, ['--max-value-bytes', '2MB'], { RAFT_PEER_TIMEOUT: '1m' });
    expect(readOptions(line)).toMatchObject({
      heartbeatIntervalMs: 200,
      electionTimeoutMs: { min: 1000, max: 2000 },
      sessionTimeoutMs: 86_400_000,
      maxMemoryMiB: 1024,
      maxValueBytes: 2_000_000,
      limits: { peerTimeoutMs: 60_000 },
    });
    const quantities = configurableFlags(program).filter(({ name }) => /-(timeout|interval|bytes|memory)$/.test(name));
    expect(quantities.filter(({ type }) => type !== 'duration' && type !== 'size')).toEqual([]);
  });

  it('cannot set both join and peers', async () => {
    const line = await read(`${cluster}join: true\nlisten: h:1`);
    expect(() => readOptions(line)).toThrow('--join cannot be combined with --peers');
  });

  it.each([
    ['peers that --join overrides', cluster, ['--join', '--listen', 'h:1'], {}],
    ["raft-client's peers", 'id: 1\njoin: true\nlisten: h:1', [], { RAFT_PEERS: 'h:2' }],
    ['YAML keywords', cluster, ['--cluster-id', 'null', '--storage', 'level', '--data', '~'], {}],
    ['YAML syntax', cluster, ['--storage', 'level', '--data', '/*a: #"b\\\n\u0085\u2028c'], {}],
    ['units and quotes', cluster, ['--max-memory', '1GB'], { RAFT_ELECTION_TIMEOUT: '"1-2s"\r', RAFT_QUIESCE: 'on' }],
  ])('is printed so that it reads back the same, with %s', async (_, text, args, env) => {
    const line = await read(text, args, env);
    expect(readOptions(await read(describeConfig(program, line)))).toEqual(readOptions(line));
  });

  it('is printed with a reminder of the cluster token, but not the token', async () => {
    const printed = describeConfig(program, await read(cluster, [], { RAFT_CLUSTER_TOKEN: 'hunter2' }));
    expect(printed).toContain('# RAFT_CLUSTER_TOKEN is not printed');
    expect(printed).not.toContain('hunter2');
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

describe('a relative path in the --config file', () => {
  const files = ['restore-from', 'tls-ca', 'tls-cert', 'tls-key', 'tls-crl', 'auth-tokens', 'cluster-token-file'];
  const valueOf = (line: CommandLine, name: string) => line.get(line.flags.find((flag) => flag.name === name)!);

  /** Makes paths resolve from a new working directory that contains `file`. */
  function workIn(file: string): string {
    const cwd = mkdtempSync(join(directory, 'cwd-'));
    mkdirSync(join(cwd, file, '..'), { recursive: true });
    writeFileSync(join(cwd, file), '');
    const spy = vi.spyOn(process, 'cwd').mockReturnValue(cwd);
    onTestFinished(() => spy.mockRestore());
    return cwd;
  }

  it.each(['data', ...files])('is relative to that file for %s, unlike a flag', async (name) => {
    expect(valueOf(await read(`${name}: some/path`), name)).toBe(join(directory, 'some/path'));
    expect(valueOf(await read(`${name}: some/path`, [`--${name}`, 'flag']), name)).toBe('flag');
  });

  it('may begin with the home directory', async () => {
    expect(valueOf(await read('data: ~/raft'), 'data')).toBe(join(homedir(), 'raft'));
  });

  it.each([
    ['data', 'old/store', 'has data'],
    ['auth-tokens', 'old', 'exists'],
  ])('is refused for %s if the working directory has %s, unless it is overridden', async (name, file, problem) => {
    const cwd = workIn(file);
    await expect(read(`${name}: old`)).rejects.toThrow(
      `it means ${join(directory, 'old')}, but ${join(cwd, 'old')} ${problem}; write the full path`,
    );
    expect(valueOf(await read(`${name}: old`, [`--${name}`, 'flag']), name)).toBe('flag');
  });

  it('is accepted if the working directory has the same data, or none', async () => {
    symlinkSync(join(workIn('same/store'), 'same'), join(directory, 'same'));
    expect(valueOf(await read('data: same'), 'data')).toBe(join(directory, 'same'));
    workIn('unused/notes.txt');
    expect(valueOf(await read('data: unused'), 'data')).toBe(join(directory, 'unused'));
  });

  it('is never printed, because the output may be saved elsewhere', async () => {
    const cwd = workIn('notes.txt');
    const printed = describeConfig(program, await read('', ['--data', 'raft-data']));
    expect(printed).toContain(`data: ${JSON.stringify(join(cwd, 'raft-data'))}`);
  });
});
