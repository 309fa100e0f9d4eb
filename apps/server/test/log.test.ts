import { guardLogger } from '@raft/core/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createLog } from '../src/node/log.js';
import { describeError } from '../src/usage-error.js';

/** An output stream whose reader can stall or disconnect. */
function fakeOutput() {
  let onError: () => void = () => {};
  const waiting: (() => void)[] = [];
  const output = {
    writableLength: 0,
    lines: [] as string[],
    stalled: false,
    on: (_event: 'error', listener: () => void) => {
      onError = listener;
    },
    breakPipe: () => onError(),
    resume() {
      output.stalled = false;
      output.writableLength = 0;
      for (const done of waiting.splice(0)) done();
    },
    write(text: string, done?: () => void) {
      if (output.stalled) {
        output.writableLength += text.length;
        if (done !== undefined) waiting.push(done);
      } else {
        if (text !== '') output.lines.push(text);
        done?.();
      }
      return true;
    },
  };
  return output;
}

describe('the log', () => {
  it('writes human-readable text, one event per line', () => {
    const output = fakeOutput();
    const { logger } = createLog('info', output, { node: '1' }, 'text');
    logger('info', 'up', { voters: ['1'], listen: 'host:1' });
    logger('warn', 'failed\nbadly', { error: new Error('the "disk"\nis full') });
    expect(output.lines.map((line) => line.replace(/^\d{4}-\d\d-\d\dT[\d:.]+Z/, 'TIME'))).toEqual([
      'TIME INFO  up  node=1 voters=["1"] listen=host:1\n',
      'TIME WARN  failed badly  node=1 error="the \\"disk\\"\\nis full"\n',
    ]);
  });

  it('rewrites suggested commands to match how the server was invoked, in logs and errors', () => {
    vi.stubEnv('npm_config_user_agent', 'npm/10.8.2 node/v20.20.2');
    vi.stubEnv('npm_package_name', 'another');
    onTestFinished(() => void vi.unstubAllEnvs());
    const output = fakeOutput();
    const log = createLog('info', output, {});
    log.line('raft-server: corrupt. `raft-server storage repair` repairs it');
    expect(output.lines).toEqual(['raft-server: corrupt. `npx raft-server storage repair` repairs it\n']);
    expect(describeError(new Error('see `raft-server storage repair`'), 1, 'raft-server storage', false)).toBe(
      'raft-server storage: see `npx raft-server storage repair`',
    );
  });

  it('writes one JSON object per line, with level, time and fields', () => {
    const output = fakeOutput();
    createLog('info', output, { node: '1' }).logger('warn', 'hear, hear', { port: 7 });
    expect(output.lines).toHaveLength(1);
    expect(JSON.parse(output.lines[0] ?? '')).toEqual({
      level: 'warn',
      time: expect.stringMatching(/^\d{4}-\d\d-\d\dT.*Z$/) as string,
      node: '1',
      port: 7,
      msg: 'hear, hear',
    });
  });

  it('takes the event name from the fields, not from the message', () => {
    const output = fakeOutput();
    const { logger } = createLog('info', output, {});
    logger('info', 'reworded', { event: 'role' });
    logger('info', 'leader in term 2: won the election');
    expect(output.lines.map((line) => (JSON.parse(line) as { event?: string }).event)).toEqual(['role', undefined]);
  });

  it('prints an error with its message, code, stack and cause', () => {
    const output = fakeOutput();
    const error = Object.assign(new Error('outer', { cause: new Error('inner') }), { code: 'E_OUTER' });
    guardLogger(createLog('info', output, {}).logger)('error', 'failed', { error });
    const stack = expect.stringMatching(/log\.test\.ts.*caused by: Error: inner/s) as unknown;
    expect(JSON.parse(output.lines[0]!)).toMatchObject({ error: { message: 'outer: inner', code: 'E_OUTER', stack } });
  });

  it('omits messages below the log level', () => {
    const output = fakeOutput();
    const log = createLog('warn', output, {});
    log.logger('info', 'no');
    log.logger('error', 'yes', { error: new Error('cause') });
    expect(output.lines).toHaveLength(1);
    expect(output.lines[0]).toContain('cause');
  });

  it('drops lines to bound memory when the reader stalls, and reports the count', () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.stalled = true;
    for (let at = 0; at < 10_000; at++) log.logger('info', 'x'.repeat(1000));
    expect(output.writableLength).toBeLessThan(300 * 1024);
    output.stalled = false;
    output.writableLength = 0;
    log.logger('info', 'again');
    expect(output.lines[0]).toMatch(/"dropped":97\d\d,/);
    expect(output.lines[1]).toContain('again');
  });

  it('reports dropped lines as soon as the buffer drains, without waiting for another line', () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.stalled = true;
    for (let at = 0; at < 1000; at++) log.logger('info', 'x'.repeat(1000));
    output.resume();
    expect(output.lines).toEqual([expect.stringMatching(/"dropped":7\d\d,/)]);
  });

  it('stops writing and does not wait after the reader disconnects', async () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.breakPipe();
    log.logger('info', 'x');
    log.line('y');
    await log.flush(60_000);
    expect(output.lines).toEqual([]);
  });

  it('times out a flush if the reader is stalled', async () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.stalled = true;
    log.logger('info', 'x');
    await log.flush(5);
  });

  it('collapses plain text onto one line', () => {
    const output = fakeOutput();
    createLog('silent', output, {}).line('raft-server: first\n  second');
    expect(output.lines).toEqual(['raft-server: first second\n']);
  });
});

it.each(['json', 'text'] as const)(
  'escapes control characters in the message and the fields of a %s line',
  (format) => {
    const lines: string[] = [];
    const output = { write: (line: string) => lines.push(line) > 0, on: () => {}, writableLength: 0 };
    const text = 'a\u001b\u007f\u009b\u202eb';
    createLog('info', output, {}, format).logger('warn', text, { peer: text });
    expect(lines.join('').split(String.raw`a\u001b\u007f\u009b\u202eb`)).toHaveLength(3);
    expect(lines).toEqual([expect.stringMatching(/^[ -~]+\n$/)]);
  },
);
