import { type CallHandler, InvalidArgumentError, RaftError, type RaftNode } from '@raft/core';
import { decodeMessage, kvV1 } from '@raft/proto';
import { resultLost } from '../errors.js';
import { errorToProto } from '../wire/errors.js';
import { readLevelFrom } from '../wire/read-level.js';
import { encodeResponse, type ResponseBody } from '../wire/response.js';
import { invalid, type ValueFormat, valueFormats } from '../wire/values.js';
import { callHandler } from './call-handler.js';
import { clusterRoutes } from './cluster-routes.js';
import { commandRoutes, type CommandType } from './commands.js';
import { ServiceContext } from './context.js';
import type { ClusterNode } from './node.js';
import type { ServiceOptions } from './options.js';
import type { RouteOptions } from './route.js';

/**
 * Maximum nesting depth of a client command. Encoders are recursive and overflow the stack at a depth of a few
 * thousand, which varies between calls. Without this limit, a command near that depth could pass validation and then
 * stop a node that encodes it again as a result.
 */
const maxDepth = 500;

/** The part of a node that {@link nodeService} uses. Every node has it, whatever its state machine. */
export type ServedNode = ClusterNode &
  Pick<RaftNode<never, unknown, never, unknown>, 'propose' | 'read' | 'barrier' | 'codecs'> &
  Partial<Pick<RaftNode<never, unknown, never, unknown>, 'proposeMany'>>;

/**
 * Serves a node's state machine, sessions and administration to remote clients. Pass it as `service` to `startNode`, or
 * its result as `onCall` to a transport. Throws {@link InvalidArgumentError} for invalid options.
 */
export function nodeService(node: ServedNode, options: ServiceOptions = {}): CallHandler {
  const context = new ServiceContext(node, options, { barrier: (readOptions) => node.barrier(readOptions) });
  const formats = valueFormats(node.codecs);

  const propose: CommandType<never> = {
    tag: 0xaa,
    check(request, bodyStart, batch) {
      const { command } = decodeMessage(kvV1.ProposeRequest, request.subarray(bodyStart), 'propose request');
      batch.add(validCommand(command, formats.command) as never, 0);
    },
  };

  function repliesOf(results: unknown[]): ResponseBody[] {
    // This node has applied the commands, so every state with this index includes them.
    const index = node.status().appliedIndex;
    return results.map((result) => {
      try {
        return { propose: { result: formats.result.encode(result), index } };
      } catch (error) {
        // The command is already applied, so the error must not imply that nothing changed.
        return { error: errorToProto(resultLost(error as RaftError)) };
      }
    });
  }

  function read(body: Uint8Array, request: RouteOptions): Promise<ResponseBody> {
    const decoded = decodeMessage(kvV1.ReadRequest, body, 'read request');
    const query = formats.query.decode(decoded.query);
    const level = readLevelFrom(decoded.level);
    if (!request.forward) context.role.checkHasLeader(level);
    return context
      .read(level, request, (readOptions) => node.read(query as never, readOptions))
      .then(
        (answer) => ({ read: { answer: formats.answer.encode(answer) } }),
        (error: unknown) => {
          // The node's own errors are RaftErrors, so the query threw this one, and would do so on every other server.
          throw error instanceof RaftError ? error : invalid('the query failed', error);
        },
      );
  }

  const encoding = {
    encode: encodeResponse,
    bytesOf: (body: ResponseBody): number => (body.propose?.result ?? body.read?.answer)?.length ?? 0,
  };
  const { routes, batch } = commandRoutes(context, { ...encoding, node, types: { propose }, repliesOf });
  return callHandler(context, {
    ...clusterRoutes(context),
    ...routes,
    batch,
    read: { ...encoding, tag: 0xb2, role: 'read', kind: 'read', perform: read },
  });
}

/**
 * Decodes and validates a client command, or throws {@link InvalidArgumentError}. A log entry that cannot be decoded or
 * that names an unknown command would stop every node, even after a restart. The command must therefore pass the
 * codec's `encode`, where state machines validate it, and the bytes to be logged must decode successfully.
 */
function validCommand(bytes: Uint8Array | null | undefined, format: ValueFormat): unknown {
  if (!bytes) throw new InvalidArgumentError('the propose request has no command');
  const command = format.decode(bytes);
  // A short command cannot be nested deeply.
  if (bytes.length > maxDepth) checkDepth(command, 0, new Set());
  const logged = format.encode(command);
  // The bytes differ only if the client encodes differently from this node.
  if (logged?.length !== bytes.length || logged.some((byte, at) => byte !== bytes[at])) format.decode(logged);
  return command;
}

function checkDepth(value: unknown, depth: number, seen: Set<object>): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return;
  if (depth === maxDepth) throw new InvalidArgumentError(`the command is nested more than ${maxDepth} levels deep`);
  seen.add(value);
  const children: Iterable<unknown> = value instanceof Map || value instanceof Set ? value : Object.values(value);
  for (const child of children) checkDepth(child, depth + 1, seen);
}
