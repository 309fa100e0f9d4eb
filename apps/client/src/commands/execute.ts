import { members, snapshot, status, transferLeader } from './administer.js';
import { call, query } from './call.js';
import { check } from './check.js';
import { configure } from './configure.js';
import type { CommandContext } from './context.js';
import { jobs, removeJob, runJob } from './jobs.js';
import { compareAndSet, expire, get, increment, remove, set, ttl } from './keys.js';
import { lease } from './lease.js';
import { list } from './list.js';
import { locks } from './locks.js';
import type { Connection } from '../connection/connections.js';
import type { CommonOptions } from '../flags/options.js';
import type { ServerRequest } from '../flags/request.js';
import type { Result } from '../output/result.js';
import { watch } from './watch.js';

/** Runs the request. Rejects with errors that `exitCodeOf` knows. */
export async function execute(
  request: ServerRequest,
  connection: Connection,
  options: CommonOptions,
  context: CommandContext,
): Promise<Result> {
  const { client, app } = connection;
  switch (request.command) {
    case 'get':
      return get(request, client, options);
    case 'set':
      return set(request, client, options);
    case 'delete':
      return remove(request, client, options);
    case 'ttl':
      return ttl(request, client, options);
    case 'expire':
      return expire(request, client, options);
    case 'increment':
      return increment(request, client, options);
    case 'transaction':
      return (await import('./transaction.js')).transaction(request.file, client, options, context.warn);
    case 'lease':
      return lease(request, client, options, context.note);
    case 'lock':
      return (await import('./lock.js')).lock(request, client, context);
    case 'locks':
      return locks(client, options);
    case 'jobs':
      if ('run' in request) return runJob(request.run, client, options);
      return 'remove' in request
        ? removeJob(request.remove, client, options)
        : jobs(request, client, options, context.note);
    case 'cas':
      return compareAndSet(request, client, options);
    case 'list':
      return list(request, client, options, context.stdout);
    case 'watch':
      return watch(request, client, options, context);
    case 'query':
      return query(request, app(), options);
    case 'call':
      return call(request, app(), options, context);
    case 'call-lines':
      return (await import('./call-lines.js')).callWithLines(request, connection, options, context);
    case 'tables':
      return (await import('../rows/index.js')).listTables(client, options);
    case 'rows':
      return (await import('../rows/index.js')).listRows(request, client, context);
    case 'export-rows':
      return (await import('../rows/index.js')).exportRows(request, client, options, context);
    case 'archive-run':
      return (await import('../rows/index.js')).runArchiver(request, client, options, context);
    case 'archive-accept':
      return (await import('../rows/index.js')).accept(request, client, options);
    case 'backup':
      return (await import('../backup/save.js')).writeBackup(request, client, options, context);
    case 'export': {
      const { exportStore, warnOfOmittedState } = await import('../backup/export.js');
      const exported = await exportStore(request, client, options, context);
      await warnOfOmittedState(options.addresses, client, context.warn);
      return exported;
    }
    case 'import':
      return (await import('../backup/import.js')).importStore(request, client, options, context);
    case 'status':
      return status(client, options);
    case 'members':
      return members(request, client, options, context.note);
    case 'transfer-leader':
      return transferLeader(request.server, client, options);
    case 'snapshot':
      return snapshot(request.server, client, options);
    case 'check':
      return check(request.repair, client, options);
    case 'configure':
      return configure(request, client, options);
    case 'bench':
      return (await import('./bench.js')).bench(request, client, options, context);
  }
}
