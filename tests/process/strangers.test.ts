import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

interface Result {
  readonly transport: string;
  readonly errors: number;
  readonly kibibytesPerIdleConnection: number;
  readonly crowds: Readonly<Record<string, number>>;
  readonly connectionsLeft: number;
}

const program = join(import.meta.dirname, '../../scripts/bench-strangers.mjs');

test.concurrent.each(['tcp', 'grpc'])(
  'a crowd of strangers over %s costs no write, little memory, and is gone afterwards',
  async (transport) => {
    const size = ['--idle', '200', '--half', '200', '--readers', '20', '--seconds', '2', '--no-times'];
    const { stdout } = await promisify(execFile)(process.execPath, [program, '--transport', transport, ...size]);
    const [result] = JSON.parse(stdout) as Result[];
    expect(result).toMatchObject({ transport, errors: 0, connectionsLeft: 0 });
    expect(result?.crowds).toEqual({ idle: 200, half: 200, reader: 20 });
    // Measured: some 15 KiB over TCP, 50 KiB over gRPC; what the servers do besides counts too.
    expect(result?.kibibytesPerIdleConnection).toBeLessThan(300);
  },
  // Only a guard against a hang: the test runs many processes, which is slow on a busy machine.
  300_000,
);
