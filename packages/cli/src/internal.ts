/**
 * Command-line parsing for raft-server, raft-cluster and raft-client. This is the only entry point that imports yargs,
 * which the apps bundle.
 *
 * @internal
 */
export { describeDuplicate, parsePeer, splitList } from '@raft/net/internal';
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
export { readTlsFiles, tlsFileFlags } from './flags/tls.js';
export { formatDuration, parseDuration, parseDurationRange, parseSize } from './flags/units.js';
export { readCertificates, readKey } from './certificates/pem.js';
export { startCommand } from './command.js';
export { exitOnSignalsAsPidOne, forceExit } from './pid-one.js';
export { hasMisspelledVariable } from './variables.js';
export { escapeControls, oneLine } from './escape.js';
export { escapedOutputTo } from './output.js';
export { invalidVariables, requireUtf8 } from './utf8-arguments.js';
export { shellQuote } from './shell-quote.js';
export { TextFileDecoder } from './text-decoder.js';
