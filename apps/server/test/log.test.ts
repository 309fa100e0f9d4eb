import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { read, repositoryFiles } from '../../../tests/repo/files.js';
import { logEvents } from '../src/node/log-events.js';
import { createLog } from '../src/node/log.js';
import { describeError } from '../src/usage-error.js';

/** An output whose reader can stall and go. */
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
    goOn() {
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
  it('writes text for people, one event a line', () => {
    const output = fakeOutput();
    const { logger } = createLog('info', output, { node: '1' }, 'text');
    logger('info', 'up', { voters: ['1'], listen: 'host:1' });
    logger('warn', 'failed\nbadly', { error: new Error('the "disk"\nis full') });
    expect(output.lines.map((line) => line.replace(/^\d{4}-\d\d-\d\dT[\d:.]+Z/, 'TIME'))).toEqual([
      'TIME INFO  up  node=1 voters=["1"] listen=host:1\n',
      'TIME WARN  failed badly  node=1 error="the \\"disk\\"\\nis full"\n',
    ]);
  });

  it('gives the advice of a library in the form that started the program, as errors do', () => {
    vi.stubEnv('npm_config_user_agent', 'npm/10.8.2 node/v20.20.2');
    vi.stubEnv('npm_package_name', 'another');
    onTestFinished(() => void vi.unstubAllEnvs());
    const output = fakeOutput();
    const log = createLog('info', output, {});
    log.logger('warn', 'no leader: "raft-server storage recover" begins anew');
    log.line('raft-server: damaged. `raft-server storage repair` repairs it');
    expect([JSON.parse(output.lines[0]!).msg, output.lines[1]]).toEqual([
      'no leader: "npx raft-server storage recover" begins anew',
      'raft-server: damaged. `npx raft-server storage repair` repairs it\n',
    ]);
    expect(describeError(new Error('see `raft-server storage repair`'), 1, 'raft-server storage', false)).toBe(
      'raft-server storage: see `npx raft-server storage repair`',
    );
  });

  it('writes one JSON object a line, with level, time and fields', () => {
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

  it.each([
    ['leader in term 2: won the election', 'role'],
    ['lost the connection to peer 2 at host:1: closed; trying again', 'peer_unreachable'],
    ['not ready yet: entry 3 of 10 is applied', 'replaying'],
    ['a partial snapshot could not be removed', undefined],
  ])('gives "%s" the event %s', (message, event) => {
    const output = fakeOutput();
    createLog('info', output, {}).logger('info', message);
    expect((JSON.parse(output.lines[0] ?? '') as { event?: string }).event).toBe(event);
  });

  it('has events whose messages are in the sources, and whose names are in the manual', () => {
    const files = repositoryFiles().filter((path) =>
      /^(packages\/core|proto|apps\/server)\/src\/.*(?<!log-events)\.ts$/.test(path),
    );
    const sources = files
      .map((path) => read(path))
      .join('')
      .replaceAll(/\$\{[\w.]+\}/g, '*')
      .replaceAll('`', "'");
    expect(
      Object.values(logEvents)
        .flat()
        .filter((beginning) => !sources.includes(`'${beginning}`)),
    ).toEqual([]);
    const manual = read('apps/server/README.md');
    expect(Object.keys(logEvents).filter((event) => !manual.includes(`| \`${event}\``))).toEqual([]);
  });

  it('leaves out what is below its level', () => {
    const output = fakeOutput();
    const log = createLog('warn', output, {});
    log.logger('info', 'no');
    log.logger('error', 'yes', { error: new Error('cause') });
    expect(output.lines).toHaveLength(1);
    expect(output.lines[0]).toContain('cause');
  });

  it('drops lines when the reader stalls, in bounded memory, and says how many', () => {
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

  it('says how many lines were dropped as soon as there is room, without waiting for another line', () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.stalled = true;
    for (let at = 0; at < 1000; at++) log.logger('info', 'x'.repeat(1000));
    output.goOn();
    expect(output.lines).toEqual([expect.stringMatching(/"dropped":7\d\d,/)]);
  });

  it('writes nothing to a reader who has gone, and does not wait for him', async () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.breakPipe();
    log.logger('info', 'x');
    log.line('y');
    await log.flush(60_000);
    expect(output.lines).toEqual([]);
  });

  it('gives a stalled reader a limited time at the end', async () => {
    const output = fakeOutput();
    const log = createLog('info', output, {});
    output.stalled = true;
    log.logger('info', 'x');
    await log.flush(5);
  });

  it('puts plain lines on one line', () => {
    const output = fakeOutput();
    createLog('silent', output, {}).line('raft-server: first\n  second');
    expect(output.lines).toEqual(['raft-server: first second\n']);
  });
});
