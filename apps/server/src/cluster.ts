#!/usr/bin/env node
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  describeUnknownVariables,
  escapeControls,
  escapedOutputTo,
  exitOnSignalsAsPidOne,
  OutputError,
} from '@raft/cli/internal';
import type { CommandLine } from '@raft/cli/internal';
import { ClusterError } from './cluster/cluster-error.js';
import { supervisedCommand } from './cluster/node-process.js';
import { program, readClusterOptions } from './cluster/options.js';
import type { ClusterOptions } from './cluster/options.js';
import { startCluster } from './cluster/start.js';
import { stateFile } from './cluster/state.js';
import { stopSocketVariable } from './cluster/stop-socket.js';
import { stopCluster } from './cluster/stop.js';
import { readFlags } from './flags/flags.js';
import { settleDirectory } from './flags/directory.js';
import { watchSignals } from './signals.js';
import { exitCodes, reportLostOutput, UsageError } from './usage-error.js';
import { version } from './version.js';

const output = escapedOutputTo(process.stdout);
/** Set once stdout cannot be written. The cluster keeps running, and the exit code reports it. */
let outputError: OutputError | undefined;
process.stderr.on('error', () => {});
exitOnSignalsAsPidOne();
process.exitCode = await main();

async function main(): Promise<number> {
  const hasParent = process.send !== undefined || stopSocketVariable in process.env;
  const isNode = process.argv[2] === supervisedCommand && hasParent;
  try {
    if (isNode) {
      const { runSupervisedNode } = await import('./cluster/supervised-node.js');
      return await runSupervisedNode(process.argv.slice(3));
    }
    const values = await readFlags(program, process.argv.slice(2), process.env, version);
    if (typeof values === 'string') await print(values);
    else await run(await resolveOptions(values));
    return outputError === undefined ? exitCodes.done : exitCodes.failed;
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ClusterError)) throw error;
    report(error.message, isNode ? 'raft-server' : program.name);
    return error instanceof UsageError ? exitCodes.usage : exitCodes.failed;
  }
}

async function resolveOptions(values: CommandLine): Promise<ClusterOptions> {
  const unknown = describeUnknownVariables(process.env);
  if (unknown !== undefined) report(unknown);
  const options = readClusterOptions(values);
  if (options.command === 'start') for (const warning of values.warnings()) report(`warning: ${warning}`);
  const settled = await settleDirectory(values, async (path) => existsSync(stateFile(path)));
  if (settled?.note !== undefined) report(settled.note);
  return { ...options, directory: resolve(settled?.directory ?? options.directory) };
}

async function run(options: ClusterOptions): Promise<void> {
  if (options.command === 'stop') await print(await stopCluster(options.directory));
  else await startCluster(options, print, stopSignal());
  // The exit code alone would suggest that nothing is running.
  if (options.command === 'start' && options.detach && outputError?.isReaderGone === false) {
    report(`the cluster is still running in the background; see ${stateFile(options.directory)}`);
  }
}

async function print(line: string): Promise<void> {
  try {
    await output.write(`${line}\n`);
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    if (outputError === undefined) reportLostOutput(error, program.name);
    outputError = error;
  }
}

function report(message: string, name: string = program.name): void {
  process.stderr.write(`${name}: ${escapeControls(message, '\n')}\n`);
}

/** Aborts on the first signal. A second SIGINT or SIGTERM terminates the process and its nodes. */
function stopSignal(): AbortSignal {
  const controller = new AbortController();
  const stop = (): void => controller.abort();
  watchSignals({ stop, hangUp: stop, force: () => process.exit(exitCodes.failed) });
  return controller.signal;
}
