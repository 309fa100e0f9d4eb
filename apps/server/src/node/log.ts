import type { Logger } from '@raft/core';
import { pino } from 'pino';
import { escapeControls, oneLine } from '@raft/cli/internal';
import { withStartCommand } from '../flags/start-command.js';

export const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevelName = (typeof logLevels)[number];
export const logFormats = ['json', 'text'] as const;
export type LogFormat = (typeof logFormats)[number];

/** The part of `process.stderr` that the log uses. */
export interface Output {
  write(text: string, done?: () => void): boolean;
  on(event: 'error', listener: () => void): unknown;
  readonly writableLength: number;
}

export interface Log {
  readonly logger: Logger;
  /** Adds fields to all later lines. */
  bind(fields: Readonly<Record<string, unknown>>): void;
  /** Writes a line of plain text after the log lines. */
  line(text: string): void;
  /** Resolves when everything is written, or after `timeoutMs` if stderr is not read. */
  flush(timeoutMs: number): Promise<void>;
}

/** Maximum bytes buffered for a slow reader. */
const maxWaitingBytes = 256 * 1024;

/**
 * Writes one event per line, as JSON or human-readable text. If the reader is slow, lines that overflow the buffer are
 * dropped, and their count is logged once there is space. Nothing is written after the reader closes the stream.
 */
export function createLog(
  level: LogLevelName,
  output: Output,
  base: Readonly<Record<string, unknown>>,
  format: LogFormat = 'json',
): Log {
  // JSON needs escaping too, because it allows DEL, C1 and bidirectional controls in strings.
  const render = (line: string): string => `${escapeControls(format === 'json' ? line.trimEnd() : asText(line))}\n`;
  const sink = boundedSink(output, render);
  const log = pino(
    {
      level,
      base,
      timestamp: pino.stdTimeFunctions.isoTime,
      serializers: { error: pino.stdSerializers.err },
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line) => sink.write(render(line)) },
  );
  return {
    logger: (at, message, fields) => log[at]({ ...fields }, message),
    bind: (fields) => log.setBindings(fields),
    line: (text) => sink.write(`${escapeControls(oneLine(withStartCommand(text)))}\n`),
    flush: async (timeoutMs) => sink.flush(timeoutMs),
  };
}

/** `2026-12-20T08:00:00.000Z INFO  leader in term 2: won the election  node=1 voters=["1"]` */
function asText(line: string): string {
  const { level, time, msg, ...fields } = JSON.parse(line) as Record<string, unknown>;
  const rest = Object.entries(fields).map(([name, value]) => {
    // Omit the multi-line stack trace. The JSON format includes it.
    const { message } = (value ?? {}) as { message?: unknown };
    const shown = name === 'error' && typeof message === 'string' ? message : value;
    return `${name}=${typeof shown === 'string' && /^[^\s"=]+$/.test(shown) ? shown : JSON.stringify(shown)}`;
  });
  const text = oneLine(String(msg));
  return `${String(time)} ${String(level).toUpperCase().padEnd(5)} ${[text, rest.join(' ')].join('  ').trimEnd()}`;
}

interface Sink {
  write(line: string): void;
  flush(timeoutMs: number): Promise<void>;
}

function boundedSink(output: Output, render: (line: string) => string): Sink {
  let isClosed = false;
  let dropped = 0;
  output.on('error', () => {
    isClosed = true;
  });
  const reportDropped = (): void => {
    if (isClosed || dropped === 0) return;
    const time = new Date().toISOString();
    const msg = 'dropped log lines because stderr was not being read';
    output.write(render(`${JSON.stringify({ level: 'warn', time, event: 'log_dropped', dropped, msg })}\n`));
    dropped = 0;
  };
  return {
    write(line) {
      if (isClosed) return;
      if (output.writableLength > maxWaitingBytes) {
        dropped += 1;
        // Report the drop as soon as the buffer drains, because the next log line may not come for a long time.
        if (dropped === 1) output.write('', reportDropped);
        return;
      }
      reportDropped();
      output.write(line);
    },
    flush: async (timeoutMs) =>
      new Promise((resolve) => {
        if (isClosed) return resolve();
        const timer = setTimeout(resolve, timeoutMs);
        output.write('', () => {
          clearTimeout(timer);
          resolve();
        });
      }),
  };
}
