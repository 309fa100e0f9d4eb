#!/usr/bin/env node
// flags/ reads command lines, node/ composes and runs the server (clients' requests are answered by `kvService` of @raft/kv), storage/
// inspects the data of stopped nodes, and certs/ makes certificates. cluster.ts, with cluster/, is the program that starts several servers on
// one machine.
import { resolve } from 'node:path';
import { RaftError } from '@raft/core';
import { describeUnknownVariables, OutputError, outputTo, progressOn, showWait } from '@raft/cli';
import { program as tokenProgram, readTokenOptions, runToken } from './auth/token-command.js';
import { describeCompletion } from './flags/completion.js';
import { describeConfig } from './flags/config-file.js';
import { readFlags } from './flags/flags.js';
import type { FlagValues, Program } from './flags/flags.js';
import { followParent, hasOwnHeap, runWithHeap } from './node/heap.js';
import { createLog } from './node/log.js';
import { describeRisks, program, readOptions } from './node/options.js';
import { hasData } from './node/earlier-data.js';
import { runServer } from './node/run.js';
import { program as storageProgram, readStorageOptions, wantsJson } from './storage/options.js';
import { runStorage } from './storage/run.js';
import type { StorageOptions } from './storage/options.js';
import { readDirectory, settleDirectory } from './flags/directory.js';
import { describeError, exitCodes, reportLostOutput, UsageError } from './usage-error.js';
import { version } from './version.js';

const output = outputTo(process.stdout);
process.exitCode = await main();

async function main(): Promise<number> {
  const [first, ...rest] = withHelpLast(process.argv.slice(2));
  if (first === 'storage') return storageMain(rest);
  if (first === 'certs') return (await import('./certs/run.js')).certificatesMain(rest, output);
  if (first === 'completion') return completionMain(rest);
  if (first === 'token')
    return run(tokenProgram, rest, async (values) => print(await runToken(readTokenOptions(values))));
  return run(program, process.argv.slice(2), serve);
}

/** `help COMMAND` is `COMMAND help`, for the commands that have a help of their own. */
function withHelpLast(args: readonly string[]): readonly string[] {
  const [first = '', command = ''] = args.map((arg) => arg.toLowerCase());
  const isHelp = ['help', '--help', '-h'].includes(first);
  return isHelp && ['storage', 'certs', 'token'].includes(command) ? [command, 'help'] : args;
}

async function completionMain([shell]: readonly string[]): Promise<number> {
  const certs = (await import('./certs/run.js')).program;
  try {
    return await print(describeCompletion(shell, program, { storage: storageProgram, certs, token: tokenProgram }));
  } catch (error) {
    if (error instanceof OutputError) return reportLostOutput(error, program.name);
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`raft-server: ${error.message}\n`);
    return exitCodes.usage;
  }
}

async function run(
  called: Program,
  args: readonly string[],
  perform: (values: FlagValues) => Promise<number>,
): Promise<number> {
  try {
    const values = await readFlags(called, args, process.env, version);
    return await (typeof values === 'string' ? print(values) : perform(values));
  } catch (error) {
    if (error instanceof OutputError) return reportLostOutput(error, called.name);
    if (!(error instanceof UsageError)) throw error;
    const log = createLog('info', process.stderr, {});
    log.line(`${called.name}: ${error.message}`);
    await log.flush(1000);
    return exitCodes.usage;
  }
}

async function print(text: string): Promise<number> {
  await output.write(`${text}\n`);
  return exitCodes.done;
}

async function serve(values: FlagValues): Promise<number> {
  const unknown = describeUnknownVariables(process.env);
  try {
    const options = readOptions(values);
    if (values.isSet('print-config')) {
      // A secret in the place of its file's name is rejected here, and not printed.
      options.clusterToken?.();
      return await print(describeConfig(program.flags, values));
    }
    if (options.maxMemoryMiB !== undefined && !hasOwnHeap()) process.exit(await runWithHeap(options.maxMemoryMiB));
    if (hasOwnHeap()) followParent();
    const data = readDirectory(values, 'data');
    const settled = data === undefined ? undefined : await settleDirectory(data, hasData);
    const notes = [unknown, settled?.note, ...describeRisks(options)].filter((note) => note !== undefined);
    return await runServer({ ...options, directory: settled?.directory ?? '' }, notes);
  } catch (error) {
    // The missing value may be in a variable whose name is misspelt.
    const isHelpful = error instanceof UsageError && unknown?.includes('did you mean') === true;
    throw isHelpful ? new UsageError(`${error.message}; ${unknown}`) : error;
  }
}

async function readAndSettle(values: FlagValues): Promise<StorageOptions> {
  const options = readStorageOptions(values, new Date().toISOString().replaceAll(/[:.]/g, '-'));
  const data = readDirectory(values, 'data');
  return data === undefined
    ? options
    : { ...options, directory: resolve((await settleDirectory(data, hasData)).directory) };
}

async function storageMain(args: readonly string[]): Promise<number> {
  const progress = progressOn(process.stderr);
  const printLine = async (line: string): Promise<void> => {
    progress?.clear();
    await output.write(`${line}\n`);
  };
  let stopShowing: (() => void) | undefined;
  try {
    const values = await readFlags(storageProgram, args, process.env, version);
    if (typeof values === 'string') return await print(values);
    stopShowing = progress && showWait(`storage ${values.command}`, (line) => progress.show(line));
    return await runStorage(await readAndSettle(values), printLine);
  } catch (error) {
    if (error instanceof OutputError) return reportLostOutput(error, storageProgram.name, wantsJson(args, process.env));
    if (!(error instanceof UsageError || error instanceof RaftError)) throw error;
    const exitCode = error instanceof UsageError ? exitCodes.usage : exitCodes.failed;
    progress?.clear();
    process.stderr.write(`${describeError(error, exitCode, storageProgram.name, wantsJson(args, process.env))}\n`);
    return exitCode;
  } finally {
    stopShowing?.();
  }
}
