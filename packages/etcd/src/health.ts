import { RaftError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { EtcdContext } from './context.js';
import { EtcdError } from './errors.js';

/** Most probes time out after one second. */
const probeMs = 900;

export interface HealthResponse {
  readonly status: number;
  /** Plain text, or an object to send as JSON. */
  readonly body: string | object;
}

/** Returns why the check fails, or undefined. The reasons are public, so they name no members. */
type Check = () => string | undefined | Promise<string | undefined>;

/** Why the member holds or refuses requests, if it does. */
function phaseProblem({ state }: EtcdContext): string | undefined {
  if (state.phase === 'serving') return undefined;
  if (state.phase === 'removed') return 'this member was removed';
  if (state.phase === 'catching up' && state.lacksVersion) return 'the cluster has not enabled command version 2';
  return `this member is ${state.phase}`;
}

/** The errors in Status, which also fail `/health`. */
export function problemsOf(context: EtcdContext): string[] {
  const { leaderId, healthy, diskFull, state } = context.node.status();
  return [
    leaderId === undefined ? 'etcdserver: no leader' : undefined,
    phaseProblem(context),
    state === 'running' && !healthy ? 'this member is stalled' : undefined,
    diskFull ? 'the disk is full' : undefined,
  ].filter((problem) => problem !== undefined);
}

/**
 * etcd's `/health`, `/readyz` and `/livez`. `/health` and `/readyz` perform a linearizable read, which
 * `/health?serializable=true` and `/readyz?exclude=linearizable_read` skip. `/health` also fails while the member is
 * stalled or its disk is full. `/readyz` also fails while the member is joining, or its vote does not count after a
 * loss of data.
 */
export class Health {
  readonly #context: EtcdContext;
  readonly #checks: Readonly<Record<string, Readonly<Record<string, Check>>>>;
  #reading: Promise<string | undefined> | undefined;

  constructor(context: EtcdContext) {
    this.#context = context;
    this.#checks = {
      // A restart does not help a member that is starting or was removed, so both count as alive.
      livez: { serializable_read: () => (context.state.phase === 'stopped' ? phaseProblem(context) : undefined) },
      readyz: {
        linearizable_read: () => this.#read(),
        serializable_read: () => phaseProblem(context),
        membership: () => this.#membershipProblem(),
      },
    };
  }

  /** Returns undefined unless `url` is a health check's URL. */
  respond(url: string): Promise<HealthResponse> | undefined {
    const match = /^\/(health|readyz|livez)(?:\/(\w+))?(?:\?(.*))?$/.exec(url);
    if (match === null) return undefined;
    const [, endpoint, only, search] = match;
    const query = new URLSearchParams(search);
    if (endpoint === 'health') return only === undefined ? this.#health(query) : undefined;
    const checks = Object.entries(this.#checks[endpoint!]!).filter(([name]) => only === undefined || name === only);
    return checks.length === 0 ? undefined : runChecks(checks, query);
  }

  async #health(query: URLSearchParams): Promise<HealthResponse> {
    let reason: string;
    if (query.get('serializable') === 'true') {
      reason = phaseProblem(this.#context) ?? '';
    } else {
      const readProblem = await this.#read();
      reason = problemsOf(this.#context).join('; ') || (readProblem ?? '');
    }
    return { status: reason === '' ? 200 : 503, body: { health: String(reason === ''), reason } };
  }

  /** Probes need no token, so concurrent ones share one read. */
  #read(): Promise<string | undefined> {
    return (this.#reading ??= this.#readOnce().finally(() => (this.#reading = undefined)));
  }

  async #readOnce(): Promise<string | undefined> {
    const { service, state } = this.#context;
    if (!service.role.hasLeader) return 'etcdserver: no leader';
    const deadline = realTime.now() + probeMs;
    try {
      await state.admit(probeMs);
      await service.barrier('linearizable', { timeoutMs: Math.max(1, deadline - realTime.now()) });
      // A sole voter keeps leading and serving reads while its disk hangs.
      const { role, healthy, diskFull } = this.#context.node.status();
      return role === 'leader' && !healthy && !diskFull ? 'this member is stalled' : undefined;
    } catch (error) {
      if (!(error instanceof RaftError || error instanceof EtcdError))
        service.logger('error', 'internal error in a health check', { event: 'internal_error', error });
      return phaseProblem(this.#context) ?? 'a linearizable read failed';
    }
  }

  /** A rolling restart stops the next member as soon as this one is ready, so its vote must count by then. */
  #membershipProblem(): string | undefined {
    const { autopilot, awaitsReadmission } = this.#context.node.status();
    if (autopilot !== undefined && autopilot.phase !== 'member') return `this member is ${autopilot.phase}`;
    return awaitsReadmission === true ? 'this member has lost its data, and its vote does not count yet' : undefined;
  }
}

async function runChecks(checks: readonly [string, Check][], query: URLSearchParams): Promise<HealthResponse> {
  const excluded = query.getAll('exclude');
  let lines = '';
  let hasFailed = false;
  for (const [name, check] of checks) {
    if (excluded.includes(name)) continue;
    const problem = await check();
    hasFailed ||= problem !== undefined;
    lines += problem === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${problem}\n`;
  }
  if (hasFailed) return { status: 503, body: lines };
  return { status: 200, body: `${query.has('verbose') ? lines : ''}ok\n` };
}
