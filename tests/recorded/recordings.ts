import { rateLimitStore } from '@raft/adapters/express-rate-limit';
import { sessionStore } from '@raft/adapters/fastify-session';
import { keyvStore } from '@raft/adapters/keyv';
import * as archive from '@raft/archive';
import * as core from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { encodeSet, KvStateMachine } from '@raft/kv';
import * as service from '@raft/service';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { read } from '../repo/files.js';
import { commits, hasKind } from './kinds.mjs';
import type { Kind } from './kinds.mjs';
import type { Library } from './library.mjs';

export const library: Library = {
  archive,
  core,
  encodeSet,
  fileStorage,
  joinCluster,
  keyvStore,
  KvStateMachine,
  memoryNetwork,
  rateLimitStore,
  service,
  sessionStore,
};

/** Recording this checkout too shows that the next release's recording will be complete. */
export const thisCheckout = 'this checkout';

export const releasesWith = (kind: Kind): string[] => commits.filter((commit) => hasKind(commit, kind));

/** Throws if the release lacks the recording. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- each caller knows the shape of its kind
export function recordingOf<Recording>(commit: string, kind: Kind): Recording {
  const recording = JSON.parse(read(`tests/recorded/${commit}.json`))[kind];
  if (recording === undefined)
    throw new Error(`${commit} has no recording "${kind}"; run node tests/recorded/record-release.mjs ${commit}`);
  return recording;
}
