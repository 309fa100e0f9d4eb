/** @internal Shared by raft-server, raft-cluster and raft-client, which bundle it with yargs. */
export { describeDuplicate, openFileBudget, parsePeer, splitList } from '@raft/net/internal';
export { isToken } from '@raft/core/internal';
export { readCertificates, readKey } from './certificates/pem.js';
export { commandFor, startCommand } from './command.js';
export type { Start } from './command.js';
export { escapeControls, oneLine } from './escape.js';
export { checkName, parseAddress } from './flags/addresses.js';
export { CommandLine, wantsJson } from './flags/command-line.js';
export type { Environment } from './flags/command-line.js';
export {
  choice,
  custom,
  decimal,
  describeDefault,
  duration,
  integer,
  listOf,
  range,
  size,
  text,
  toggle,
} from './flags/flag.js';
export type { Flag, FlagTable } from './flags/flag.js';
export { completionsOf } from './flags/help.js';
export { describeMissingUnit, plausibleSeconds } from './flags/missing-unit.js';
export { parseCommandLine } from './flags/parse.js';
export { flagsOf } from './flags/program.js';
export type { Program, Subcommand } from './flags/program.js';
export { readTlsFiles, tlsCrlFlag, tlsFileFlags, withTlsCrl } from './flags/tls.js';
export { formatDuration, parseDuration, parseDurationRange, parseSize } from './flags/units.js';
export { nearest } from './nearest.js';
export { openTlsFiles } from './open-tls-files.js';
export { escapedOutputTo, OutputError, outputTo } from './output.js';
export type { Output } from './output.js';
export { exitOnSignalsAsPidOne, forceExit } from './pid-one.js';
export { progressOn, showWait } from './progress.js';
export type { Progress, ProgressOutput } from './progress.js';
export { describeOpenFile, parseSecrets } from './secret-files.js';
export { shellQuote } from './shell-quote.js';
export { plainValue } from './spellings.js';
export { TextFileDecoder } from './text-decoder.js';
export { readTextFile } from './text-file.js';
export type { TextFile } from './text-file.js';
export type { TlsFiles, TlsFilesOptions } from './tls-files.js';
export { readTlsFlags } from './tls-flags.js';
export type { NamedFile, TlsFileNames, TlsFlag } from './tls-flags.js';
export { UsageError } from './usage-error.js';
export { invalidVariables, requireUtf8 } from './utf8-arguments.js';
export { describeUnknownVariables, hasMisspelledVariable, variables } from './variables.js';
