// The deprecated entry point @raft/kv/program. The apps do not import this folder.
export { readArguments } from './arguments.js';
export type { Arguments } from './arguments.js';
export { completionScript } from '../completion.js';
export type { Completion, Completions } from '../completion.js';
export { readSwitch, tidyArguments } from '../spellings.js';
export type { TidyOptions } from '../spellings.js';
export { tlsFlags } from './tls-flags.js';
export * from '../index.js';
