import type { Entry } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';

export const versionOf = (configuration: Entry | undefined): number =>
  configuration === undefined ? 0 : (decodeConfiguration(configuration.data).commandVersion ?? 0);

export const switchKindOf = (configuration: Entry): 'initial' | 'migrate' | undefined =>
  (JSON.parse(new TextDecoder().decode(configuration.data)) as { switch?: 'initial' | 'migrate' }).switch;
