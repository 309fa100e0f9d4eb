import { OutputError } from '@raft/cli';
import type { Output } from '@raft/cli';
import { readFlags } from '../flags/flags.js';
import { describeError, exitCodes, reportLostOutput, UsageError } from '../usage-error.js';
import { version } from '../version.js';
import { makeCertificates } from './make.js';
import { program, readCertificatesOptions } from './options.js';

export { program };

/** Runs `raft-server certs`, and returns its exit code. */
export async function certificatesMain(args: readonly string[], output: Output): Promise<number> {
  try {
    const values = await readFlags(program, args, process.env, version);
    const lines = typeof values === 'string' ? [values] : await makeCertificates(readCertificatesOptions(values));
    await output.write(`${lines.join('\n')}\n`);
    return exitCodes.done;
  } catch (error) {
    if (error instanceof OutputError) return reportLostOutput(error, program.name);
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`${describeError(error, exitCodes.usage, program.name, false)}\n`);
    return exitCodes.usage;
  }
}
