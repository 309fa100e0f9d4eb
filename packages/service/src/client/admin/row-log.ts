import type { CallOptions } from '@raft/core';
import { protoRequest } from '../../wire/request.js';
import type { RowLogPage, RowLogRequest } from '../../wire/row-log.js';
import type { Dispatcher } from '../stages/dispatcher.js';

/** See `RowLogClient`. */
export async function readRowLog(
  dispatcher: Dispatcher<never>,
  rowLog: RowLogRequest,
  options: CallOptions,
  address?: string,
): Promise<RowLogPage> {
  const encode = protoRequest({ rowLog: { ...rowLog, anyMember: address !== undefined } });
  const request = { type: 'rowLog', encode, kind: 'read', needsUpgrade: true } as const;
  const call =
    address === undefined ? dispatcher.call(request, options) : dispatcher.callServer(address, request, options);
  return (await call).page;
}
