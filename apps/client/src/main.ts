#!/usr/bin/env node
import { escapeControls, escapedOutputTo, exitOnSignalsAsPidOne, progressOn } from '@raft/cli/internal';
import { runClient } from './cli.js';
import type { ProgramContext } from './commands/context.js';

// Limit DNS timeouts. Node.js cannot exit during a lookup, which takes 10 seconds or more if a name server is down.
process.env['RES_OPTIONS'] ??= 'timeout:2 attempts:2';

exitOnSignalsAsPidOne();
const stdout = escapedOutputTo(process.stdout);
const progress = progressOn(process.stderr);
// A broken stderr is ignored: there is nowhere left to report it.
process.stderr.on('error', () => {});
const context: ProgramContext = {
  env: process.env,
  directory: process.cwd(),
  interrupted() {
    const ended = new AbortController();
    const end = (): void => ended.abort();
    process.once('SIGINT', end).once('SIGTERM', end);
    return ended.signal;
  },
  async stdout(output) {
    if (process.stdout.isTTY) progress?.clear();
    await stdout.write(output);
  },
  stderr(text) {
    progress?.clear();
    process.stderr.write(escapeControls(text, '\n'));
  },
  ...(progress && { progress: (line: string) => progress.show(line) }),
};
const args = process.argv.slice(2);
const isPrompt = args.length === 0 && process.stdin.isTTY && process.stdout.isTTY;
process.exitCode = await (isPrompt
  ? (await import('./prompt/prompt.js')).runPrompt(context)
  : runClient(args, context));
progress?.clear();
