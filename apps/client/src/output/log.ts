import type { Logger } from '@raft/core';
import { oneLine } from '@raft/cli/internal';
import type { Output } from '../flags/options.js';

/** The log of a command that runs as a service. With JSON output, its lines have the fields of `raft-server`'s log. */
export function logTo(stderr: (line: string) => void, output: Output): Logger {
  return (level, msg, fields) => {
    if (level === 'debug') return;
    const time = new Date().toISOString();
    const text = `${time} ${level.toUpperCase()} ${oneLine(msg)}`;
    stderr(`${output === 'json' ? JSON.stringify({ level, time, event: fields?.['event'], msg }) : text}\n`);
  };
}
