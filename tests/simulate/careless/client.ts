import { InvalidArgumentError, TimeoutError } from '@raft/core';
import type { CallHandler, ReadOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { nodeService } from '@raft/service';
import { errorFrom, readLevelToProto } from '@raft/service/internal';
import type { Outcome } from '../../../packages/testkit/src/simulator/node/clients/caller.js';
import { OwnMachineClient } from '../../../packages/testkit/src/simulator/node/clients/own-machine.js';
import type { NodeMember, SimulatedNode } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { describe } from '../../../packages/testkit/src/values.js';
import { keyOf } from './model.js';
import type { Shape } from './shape.js';

/** The run as its clients see it. */
export interface ClientRun {
  readonly shape: Shape;
  /** Whether clients may still send queries that are stuck. */
  readonly isInFaultPhase: boolean;
  count(situation: 'queriesAbandoned' | 'remoteReads'): void;
}

const services = new WeakMap<SimulatedNode, CallHandler>();

/** Reads through the node's service, which encodes the result. */
async function readRemotely(node: SimulatedNode, query: unknown, { level, timeoutMs }: ReadOptions): Promise<unknown> {
  const service = services.get(node) ?? nodeService(node);
  services.set(node, service);
  const read = { query: Buffer.from(JSON.stringify(query)), level: readLevelToProto(level) ?? null };
  const payload = kvV1.Request.encode({ timeoutMs: Math.ceil(timeoutMs!), read }).finish();
  const response = kvV1.Response.decode(
    await new Promise<Uint8Array>((respond, reject) =>
      service({ payload, respond, fail: (message) => reject(new Error(message)), oncancel: undefined }),
    ),
  );
  if (response.error) throw errorFrom(response.error).error;
  return JSON.parse(keyOf(response.read!.answer!));
}

/** A caller of a generated state machine in the node simulator. */
export class CarelessClient extends OwnMachineClient {
  readonly #run: ClientRun;

  constructor(run: ClientRun, ...rest: ConstructorParameters<typeof OwnMachineClient>) {
    super(...rest);
    this.#run = run;
  }

  /** A local read starts immediately, so it can meet the state machine in the middle of any method. */
  readLocally(member: NodeMember): Promise<void> {
    const client = `${this.name}@${member.id}/${member.generation}`;
    const read = { client, level: 'local', atLeast: 0, counter: 'localReads' } as const;
    return this.readPlaced(member, { key: 'query 0', query: 'totals' }, read, describe);
  }

  protected override async propose(member: NodeMember, command: Uint8Array): Promise<Outcome<unknown>> {
    const outcome = await super.propose(member, command);
    if (this.#run.shape.reusesCommands) command.fill('!'.charCodeAt(0));
    return outcome;
  }

  protected override async readFrom(node: SimulatedNode, query: unknown, options: ReadOptions): Promise<unknown> {
    const { shape, isInFaultPhase } = this.#run;
    if (shape.hasStuckQueries && isInFaultPhase && this.rng.chance(0.02)) query = this.rng.pick(['slow', 'hang']);
    const isRemote = shape.returnsLiveObjects || this.rng.chance(0.3);
    if (isRemote) this.#run.count('remoteReads');
    try {
      return await (isRemote ? readRemotely(node, query, options) : node.read(query, options));
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      // A pause or a clock jump can make any query too slow, so the read only counts as failed.
      this.#run.count('queriesAbandoned');
      throw new TimeoutError(error.message);
    }
  }
}
