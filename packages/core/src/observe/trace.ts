import { checkType } from '../util/check-arguments.js';
import { checkCallOptions } from '../util/check-options.js';
import type { InternalProposeOptions, ProposeOptions, RaftNode } from '../node/api.js';
import type { LogIndex } from '../types.js';
import { forLog } from '../util/for-log.js';
import { isError } from '../util/realms.js';

/** The subset of the `@opentelemetry/api` `Tracer` that {@link proposeTraced} uses. */
export interface Tracer {
  startSpan(name: string): {
    setAttribute(key: string, value: string): unknown;
    addEvent(name: string, attributes?: Record<string, number>): unknown;
    recordException(error: Error | string): unknown;
    setStatus(status: { code: number }): unknown;
    end(): unknown;
  };
}

/** OpenTelemetry's `SpanStatusCode.ERROR`. */
const errorStatus = 2;

/**
 * Calls {@link RaftNode.propose} inside a `propose` span. The span records `appended` and `committed` events, and ends
 * when the command is applied. After a leader change, `committed` may refer to another entry that overwrote the
 * command.
 */
export async function proposeTraced<Command, Result>(
  tracer: Tracer,
  node: Pick<RaftNode<Command, Result, never, unknown>, 'id' | 'on' | 'propose'>,
  command: Command,
  options: ProposeOptions = {},
): Promise<Result> {
  checkType('tracer.startSpan', tracer?.startSpan, 'function');
  checkType('node.propose', node?.propose, 'function');
  options = checkCallOptions(options);
  const span = tracer.startSpan('propose');
  span.setAttribute('raft.node', node.id);
  let [index, committed] = [Number.POSITIVE_INFINITY, 0];
  // A follower may learn of the commit before it learns the index of its command.
  const check = (): void => {
    if (committed < index) return;
    span.addEvent('committed');
    index = Number.POSITIVE_INFINITY;
  };
  const stopListening = node.on('commit', (event) => {
    committed = event.index;
    check();
  });
  const onAppended = (appended: LogIndex): void => {
    span.addEvent('appended', { 'raft.index': appended });
    index = appended;
    check();
  };
  const traced: InternalProposeOptions = { ...options, onAppended };
  try {
    return await node.propose(command, traced);
  } catch (error) {
    span.recordException(isError(error) ? (forLog(error) as Error) : String(error));
    span.setStatus({ code: errorStatus });
    throw error;
  } finally {
    stopListening();
    span.end();
  }
}
