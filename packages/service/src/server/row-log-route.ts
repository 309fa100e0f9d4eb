import { InvalidArgumentError } from '@raft/core';
import { type AppliedLog, internalsOf } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { encodeResponse, type ResponseBody } from '../wire/response.js';
import type { ServiceContext } from './context.js';
import type { Route, RouteOptions } from './route.js';
import { type Confirmation, type OwnCommand, RowLogStream } from './row-log-stream.js';

/** A stream is only a position, and its client reopens one that has been evicted. So none needs a timer. */
const maxStreams = 32;
const maxStreamIdLength = 64;
/** An older time could look to the archive like a clock that has gone back. */
const maxConfirmationMs = 1000;

/** Serves the applied row entries to archivers. The node keeps no entry for them, so a slow or dead one costs it nothing. */
export function rowLogRoute(context: ServiceContext, ownCommand: OwnCommand): Route<ResponseBody> {
  /** In the order of their last use. */
  const streams = new Map<string, RowLogStream>();
  let server: string | undefined;

  function appliedLog(): AppliedLog {
    const log = internalsOf(context.node)?.appliedLog();
    if (log !== undefined) return log;
    throw new InvalidArgumentError('cannot read the log: pass the node itself to the service, not a wrapper');
  }

  async function confirm(options: RouteOptions): Promise<Confirmation> {
    const log = appliedLog();
    const [time, startedAt] = [log.time(), context.clock.now()];
    // Entries that are not committed yet may have an earlier time too.
    const atLeast = context.role.isLeader ? log.raft.lastIndex : 0;
    await context.barrier('linearizable', options);
    if (log.appliedIndex < atLeast) await context.barrier({ atLeast }, options);
    return { index: log.appliedIndex, time, expiresAt: startedAt + maxConfirmationMs };
  }

  return {
    tag: 0x15a,
    role: 'admin',
    kind: 'read',
    async perform(body, options) {
      const request = decodeMessage(kvV1.RowLogRequest, body, 'row log request');
      if (!options.forward && !request.anyMember) context.role.checkLeader();
      context.role.checkMember();
      const id = request.stream.slice(0, maxStreamIdLength);
      // Without a barrier, a member that lags would mistake the position for one in another history.
      const confirmation = request.confirm || !streams.has(id) ? await confirm(options) : undefined;
      const stream = streams.get(id) ?? new RowLogStream(request, context.clock, ownCommand);
      streams.delete(id);
      streams.set(id, stream);
      if (streams.size > maxStreams) streams.delete(streams.keys().next().value!);
      server ??= crypto.randomUUID();
      return { rowLog: { ...(await stream.next(appliedLog(), confirmation)), server } };
    },
    encode: encodeResponse,
    bytesOf: ({ rowLog }) => rowLog?.entries?.length ?? 0,
  };
}
