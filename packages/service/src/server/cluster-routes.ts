import { type CallOptions, InvalidArgumentError } from '@raft/core';
import { membershipControlOf } from '@raft/core/internal';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { checkToProto } from '../wire/check.js';
import { changeFrom, membershipToProto, previewToProto } from '../wire/membership.js';
import { encodeResponse, type ResponseBody } from '../wire/response.js';
import { settingsFromProto, settingsToProto } from '../wire/settings.js';
import { Backups } from './backups.js';
import type { ServiceContext } from './context.js';
import { performAtLeader } from './leader-relay.js';
import type { Route, RouteOptions, Routes } from './route.js';
import { statusRoute } from './status-route.js';

type Operation = (context: ServiceContext, body: Uint8Array, options: CallOptions) => Promise<ResponseBody>;

interface ClusterRequest extends Pick<Route, 'tag' | 'role' | 'kind'> {
  /**
   * - `here`: runs on the node that receives it.
   * - `log`: appends to the log, which a follower does by forwarding to the leader.
   * - `leader`: must run on the leader.
   */
  readonly at: 'here' | 'log' | 'leader';
  readonly operation: Operation;
}

const requests: Readonly<Record<string, ClusterRequest>> = {
  openSession: { tag: 0x4a, role: 'write', kind: 'read', at: 'log', operation: openSession },
  keepSession: { tag: 0x52, role: 'write', kind: 'read', at: 'log', operation: keepSession },
  closeSession: { tag: 0x5a, role: 'write', kind: 'read', at: 'log', operation: closeSession },
  members: { tag: 0x62, role: 'read', kind: 'read', at: 'leader', operation: members },
  previewMembers: { tag: 0x6a, role: 'read', kind: 'read', at: 'leader', operation: previewMembers },
  changeMembers: { tag: 0x72, role: 'admin', kind: 'change', at: 'leader', operation: changeMembers },
  transferLeadership: { tag: 0x82, role: 'admin', kind: 'change', at: 'leader', operation: transferLeadership },
  snapshot: { tag: 0x8a, role: 'admin', kind: 'read', at: 'here', operation: snapshot },
  configure: { tag: 0x9a, role: 'admin', kind: 'read', at: 'here', operation: configure },
  check: { tag: 0xba, role: 'admin', kind: 'read', at: 'here', operation: check },
};

/** The routes that every service has, whatever its state machine: status, sessions and administration. */
export function clusterRoutes(context: ServiceContext): Routes {
  const status = statusRoute(context);
  const routeOf = (request: ClusterRequest): Route<ResponseBody> => ({
    tag: request.tag,
    role: request.role,
    kind: request.kind,
    perform: (body, options) => perform(context, request, body, options),
    encode: encodeResponse,
    abort: (controller) => controller.abort(),
  });
  const backups = new Backups(context);
  const operation: Operation = (_, body, options) => backups.respond(body, options);
  const backup: Route<ResponseBody> = {
    ...routeOf({ tag: 0x13a, role: 'admin', kind: 'read', at: 'here', operation }),
    // Chunks wait for space in the connection, so that a window of them does not exceed `maxClientReplyBytes`.
    bytesOf: (response) => response.backup?.data?.length ?? 0,
  };
  return { status, backup, ...Object.fromEntries(Object.entries(requests).map(([name, one]) => [name, routeOf(one)])) };
}

function perform(
  context: ServiceContext,
  { tag, kind, at, operation }: ClusterRequest,
  body: Uint8Array,
  { forward, caller, timeoutMs, signal }: RouteOptions,
): Promise<ResponseBody> {
  const options = { timeoutMs, signal };
  const performHere = (left: CallOptions): Promise<ResponseBody> => operation(context, body, left);
  if (at === 'here') return performHere(options);
  if (at === 'log') return context.forSession(forward, options, performHere);
  if (!forward) context.role.checkLeader();
  const { connector } = context.options;
  if (!forward || connector === undefined) return performHere(options);
  // The leader authorizes the request by the client's own token, as this server has done.
  const request = { tag, body, isChange: kind === 'change', token: caller?.token };
  return performAtLeader(context, connector, request, options, performHere);
}

async function openSession({ history }: ServiceContext, _: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  return { openSession: { id: await history.openSession(options) } };
}

async function keepSession(context: ServiceContext, body: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  const { id } = decodeMessage(kvV1.KeepSessionRequest, body, 'keep-session request');
  await context.node.keepSession(context.history.sessionIndex(id), options);
  return { keepSession: {} };
}

async function closeSession(context: ServiceContext, body: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  const { id } = decodeMessage(kvV1.CloseSessionRequest, body, 'close-session request');
  await context.node.closeSession(context.history.sessionIndex(id), options);
  return { closeSession: {} };
}

/** After the barrier, this node has every membership that was committed before the request. */
async function members(context: ServiceContext, _: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  context.role.checkMember();
  context.role.checkHasCluster();
  await context.barrier('linearizable', options);
  return { members: { membership: membershipToProto(context.node.status().membership) } };
}

async function previewMembers(
  { node, role }: ServiceContext,
  body: Uint8Array,
  options: CallOptions,
): Promise<ResponseBody> {
  role.checkLeader();
  const request = decodeMessage(kvV1.PreviewMembersRequest, body, 'preview-members request');
  const change = changeFrom(request.change);
  const preview = node.previewMembership(change, { expected: request.expectedIndex ?? undefined });
  await membershipControlOf(node)?.confirmQuorum(change, options);
  return { previewMembers: previewToProto(preview) };
}

async function changeMembers({ node }: ServiceContext, body: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  const request = decodeMessage(kvV1.ChangeMembersRequest, body, 'change-members request');
  const { failIfBehind, allowUnreachable } = request;
  const membership = await node.changeMembership(changeFrom(request.change), {
    ...options,
    expected: request.expectedIndex ?? undefined,
    failIfBehind,
    ...(allowUnreachable ? { allowUnreachable } : {}),
  });
  return { changeMembers: { membership: membershipToProto(membership) } };
}

async function transferLeadership(
  { node }: ServiceContext,
  body: Uint8Array,
  options: CallOptions,
): Promise<ResponseBody> {
  const { target } = decodeMessage(kvV1.TransferLeadershipRequest, body, 'transfer request');
  await node.transferLeadership(target === '' ? undefined : target, options);
  return { transferLeadership: {} };
}

async function snapshot({ node }: ServiceContext, _: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  const { index, term } = await node.snapshot(options);
  return { snapshot: { index, term } };
}

async function check(context: ServiceContext, body: Uint8Array, options: CallOptions): Promise<ResponseBody> {
  const { node } = context;
  const { repair } = decodeMessage(kvV1.CheckRequest, body, 'check request');
  if (node.check === undefined)
    throw new InvalidArgumentError('this server does not support consistency checks: its node has no check() method');
  try {
    return { check: checkToProto(await node.check({ ...options, repair })) };
  } catch (error) {
    // An internal error in a read reaches the client as a refusal, which it retries on another server.
    throw repair ? context.changeError(error) : error;
  }
}

async function configure({ node }: ServiceContext, body: Uint8Array): Promise<ResponseBody> {
  const { changes } = decodeMessage(kvV1.ConfigureRequest, body, 'configure request');
  if (node.configure === undefined) {
    throw new InvalidArgumentError(
      'this server does not support changing settings at run time; restart it with the new settings',
    );
  }
  return { configure: { settings: settingsToProto(node.configure(settingsFromProto(changes))) } };
}
