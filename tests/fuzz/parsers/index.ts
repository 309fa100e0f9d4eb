import type { Parser } from '../parser.js';
import { coreParsers } from './core.js';
import { kvParsers } from './kv.js';
import { programParsers } from './programs.js';
import { protoParsers } from './proto.js';
import { fileStorageParsers } from './storage-file.js';
import { levelStorageParsers } from './storage-level.js';
import { transportParsers } from './transport.js';

/** Every parser implemented in this repository, grouped by package. */
export const parsers: readonly Parser[] = [
  ...protoParsers,
  ...transportParsers,
  ...coreParsers,
  ...kvParsers,
  ...fileStorageParsers,
  ...levelStorageParsers,
  ...programParsers,
];
