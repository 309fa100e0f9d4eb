import type { FunctionsStateMachine, StateMachine } from '@raft/core';
import type { Client, FunctionsClient } from '@raft/service';

/** The methods that `joinCluster` requires of a state machine. */
// oxlint-disable-next-line typescript/no-explicit-any -- Commands are both arguments and results, so only `any` fits all.
export type AnyStateMachine = Pick<StateMachine<any, any, any, any>, 'apply' | 'query' | 'snapshot' | 'restore'>;

/** A state machine, or a function that creates one, such as the result of `defineTables`. */
export type AppStateMachine = AnyStateMachine | (() => AnyStateMachine);

/** `cluster.app`, with the command and query types of `Machine`. */
export type App<Machine> = Machine extends () => infer Instance
  ? App<Instance>
  : 'functions' extends keyof Machine
    ? Machine extends FunctionsStateMachine<infer Commands, infer Queries>
      ? Pick<FunctionsClient<Commands, Queries>, 'propose' | 'read' | 'subscribe'>
      : never
    : Machine extends {
          apply(entries: readonly { command: infer Command; index: number; term: number }[]): infer Results;
          query(query: infer Query): infer Answer;
        }
      ? HandwrittenApp<Command, Awaited<Results> extends readonly (infer Result)[] ? Result : never, Query, Answer>
      : never;

/**
 * A promise among the results would stop the node, so such an `app` has no methods, and its type explains the error.
 * @inline
 */
type HandwrittenApp<Command, Result, Query, Answer> = [
  unknown extends Result ? never : Extract<Result, PromiseLike<unknown>>,
] extends [never]
  ? Pick<Client<Command, Result, Query, Awaited<Answer>>, 'propose' | 'read' | 'subscribe'>
  : 'apply must not return promises as results; make it async, and await each command in a for loop';

/** The command type of `Machine`. */
export type CommandOf<Machine> = Machine extends () => infer Instance
  ? CommandOf<Instance>
  : Machine extends { apply(entries: readonly { command: infer Command; index: number; term: number }[]): unknown }
    ? Command
    : never;
