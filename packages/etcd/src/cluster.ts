import type { Address, NodeId } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { protoRequest } from '@raft/service/internal';
import { type EtcdContext, numericId } from './context.js';
import { Code, EtcdError, etcdError } from './errors.js';
import { problemsOf } from './health.js';
import { type Method, method } from './method.js';
import { schema } from './wire/schema.js';

/** Clients choose features by this version. kube-apiserver needs it to request watch progress. */
export const etcdVersion = '3.5.13';

/** How long MemberList waits for another member. */
const askTimeoutMs = 500;

/** Status, MemberList, Alarm and Authenticate. */
export function clusterMethods(context: EtcdContext, ownUrl: () => string): Method[] {
  const { node, options } = context;
  let urls = new Map<NodeId, string>();
  let refreshing: Promise<void> | undefined;

  async function askUrl(address: Address): Promise<string | undefined> {
    const channel = options.connector?.connect(address);
    if (channel === undefined) return undefined;
    try {
      const timeout = { timeoutMs: askTimeoutMs };
      const response = await channel.request(protoRequest({ status: {} })(timeout), timeout);
      return decodeMessage(kvV1.Response, response, 'response').status?.etcdUrl ?? undefined;
    } catch {
      return undefined;
    } finally {
      channel.close();
    }
  }

  /** Clients parse these as URLs. The address of a custom transport may not be a valid host. */
  function peerUrlsOf(address: Address): string[] {
    const url = address.includes('://') ? address : `${ownUrl().split(':', 1)[0]}://${address}`;
    return URL.canParse(url) ? [url] : [];
  }

  /** An unreachable member keeps its last known URL, because it usually restarts with the same one. */
  async function refresh(): Promise<void> {
    const { id: self, membership } = node.status();
    const asking = Object.entries(membership.addresses).map(
      async ([id, address]) => [id, id === self ? '' : ((await askUrl(address)) ?? urls.get(id) ?? '')] as const,
    );
    urls = new Map(await Promise.all(asking));
  }

  return [
    method({
      name: 'Maintenance/Status',
      paths: ['maintenance/status'],
      role: 'read',
      isDiagnostic: true,
      request: schema.EmptyRequest,
      response: schema.StatusResponse,
      async handle(_, call) {
        const header = await context.localHeader(call);
        const status = node.status();
        // `etcdctl endpoint status` divides by this size.
        const dbSize = Math.max(1, Math.round(options.memory?.usedBytes ?? 0));
        return {
          header,
          version: etcdVersion,
          dbSize,
          dbSizeInUse: dbSize,
          leader: status.leaderId === undefined ? 0 : numericId(status.leaderId),
          raftIndex: status.commitIndex,
          raftTerm: status.term,
          raftAppliedIndex: status.appliedIndex,
          errors: problemsOf(context),
          isLearner: status.membership.learners.includes(status.id),
        };
      },
    }),
    method({
      name: 'Cluster/MemberList',
      paths: ['cluster/member/list'],
      role: 'read',
      isDiagnostic: true,
      request: schema.EmptyRequest,
      response: schema.MemberListResponse,
      async handle(_, call) {
        await (refreshing ??= refresh().finally(() => (refreshing = undefined)));
        const { id: self, membership } = node.status();
        const members = Object.entries(membership.addresses).map(([id, address]) => {
          const url = id === self ? ownUrl() : urls.get(id);
          const isLearner = membership.learners.includes(id);
          return {
            id: numericId(id),
            name: id,
            peerUrls: peerUrlsOf(address),
            clientUrls: url ? [url] : [],
            isLearner,
          };
        });
        return { header: await context.localHeader(call), members };
      },
    }),
    method({
      name: 'Maintenance/Alarm',
      paths: ['maintenance/alarm'],
      role: 'read',
      isDiagnostic: true,
      request: schema.AlarmRequest,
      response: schema.HeaderResponse,
      async handle({ action }, call) {
        if (action !== 0) throw new EtcdError(Code.unimplemented, 'alarms cannot be changed; see raft-client status');
        return { header: await context.localHeader(call) };
      },
    }),
    method({
      name: 'Auth/Authenticate',
      paths: ['auth/authenticate'],
      role: undefined,
      request: schema.AuthenticateRequest,
      response: schema.AuthenticateResponse,
      // The password is returned as the token, so it works on every member and stops working when it is revoked.
      async handle({ password }, call) {
        if (options.tokens === undefined) throw etcdError('authNotEnabled');
        if (options.tokens(password)?.role === undefined) {
          call.logRejection?.('the etcd password is not a known token');
          throw etcdError('authFailed');
        }
        return { header: context.header(0), token: password };
      },
    }),
  ];
}
