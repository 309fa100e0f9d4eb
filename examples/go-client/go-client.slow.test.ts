import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { launch } from '../../tests/process/support/programs.js';
import { startServers } from '../../tests/support/examples.js';

const sources = '/usr/share/gocode';
/** The Debian packages needed to build the client, each with a file that it installs. */
const needed = {
  'protobuf-compiler': '/usr/bin/protoc',
  'protoc-gen-go': '/usr/bin/protoc-gen-go',
  'protoc-gen-go-grpc': '/usr/bin/protoc-gen-go-grpc',
  'golang-google-grpc-dev': `${sources}/src/google.golang.org/grpc`,
  'golang-google-protobuf-dev': `${sources}/src/google.golang.org/protobuf`,
  'golang-github-golang-protobuf-1-5-dev': `${sources}/src/github.com/golang/protobuf/proto/buffer.go`,
};
const missing = Object.entries(needed).flatMap(([name, path]) => (existsSync(path) ? [] : [name]));
if (spawnSync('go', ['version']).status !== 0) missing.push('go');

test('the Go client writes and reads, even with one server down', { timeout: 600_000 }, async (context) => {
  if (missing.length > 0) return context.skip(`needs ${missing.join(', ')}`);
  // Debian's packages form a GOPATH, so nothing is downloaded.
  const path = await mkdtemp(join(tmpdir(), 'raft-go-'));
  onTestFinished(() => rm(path, { recursive: true }));
  const cwd = join(path, 'src/raft-go-client');
  await mkdir(cwd, { recursive: true });
  await copyFile(join(import.meta.dirname, 'main.go'), join(cwd, 'main.go'));
  const env = { GO111MODULE: 'off', GOPATH: `${path}:${sources}`, GOFLAGS: '-p=1' };
  const run = (file: string, ...args: string[]) => launch(file, args, { cwd, env }).ended;
  const place = 'Mkv/v1/kv.proto=./kv';
  const flags = ['--go_out=.', '--go-grpc_out=.', `--go_opt=${place}`, `--go-grpc_opt=${place}`];
  const proto = join(import.meta.dirname, '../../proto');
  expect(await run('protoc', '-I', proto, ...flags, 'kv/v1/kv.proto')).toMatchObject({ code: 0 });
  expect(await run('go', 'build', '-o', 'client', '.')).toEqual({ code: 0, stdout: '', stderr: '' });

  const { cluster, token } = await startServers();
  const client = () => launch('./client', cluster.addresses, { cwd, env: { RAFT_TOKEN: token } }).ended;
  const greeted = { code: 0, stdout: 'greeting: "hello from Go", true\nnothing: "", false\n', stderr: '' };
  expect(await client()).toEqual(greeted);
  await cluster.kill('1');
  expect(await client()).toEqual(greeted);
});
