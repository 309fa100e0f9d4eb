import type { BackupInfo } from '@raft/core';
import { BackupCheck, escapeControls } from '@raft/core/internal';
import type { CommonOptions } from '../flags/options.js';
import { chunksOf } from '../input/file.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Verifies all checksums of a backup. */
export async function describeBackup(file: string): Promise<BackupInfo> {
  const check = new BackupCheck();
  for await (const chunk of chunksOf(file, file === '-' ? 'stdin' : file, {})) check.add(chunk);
  return check.describe();
}

export async function inspectBackup(file: string, options: Pick<CommonOptions, 'output'>): Promise<Result> {
  const info = await describeBackup(file);
  const { index, bytes, time = null, clusterId = null, clusterUuid = null, groupId = null, nodeId = null } = info;
  const { commands = null, tables, stale = false } = info;
  const rows = Object.entries({
    time,
    cluster: clusterId && `${clusterId} (${clusterUuid})`,
    group: groupId,
    node: nodeId,
    index,
    commands: commands && (commands.join(', ') || '-'),
    ...(tables && { tables: tables.join(', ') || '-' }),
    stale: stale ? 'yes: it may lack acknowledged writes' : 'no',
    bytes,
  }).map(([name, value]) => `${name.padEnd(10)}${escapeControls(String(value ?? 'not recorded'))}\n`);
  const json = { file, time, clusterId, clusterUuid, groupId, nodeId, index, commands, tables, stale, bytes };
  return result(options, `${rows.join('')}the backup is intact\n`, json);
}
