import { InvalidArgumentError } from '../errors.js';

// An application may throw `InvalidArgumentError` itself, and a caller's cursor can cause one. So the errors that suggest a bug in a
// command or query carry a mark. It is a property, because the error is copied before it is reported (`bugs.ts`).

const PROBLEM = Symbol.for('raft.suspectedBug');

/** `problem` is logged, so it must not contain a caller's input. */
export function suspectBug<Thrown>(error: Thrown, problem: string): Thrown {
  if (error instanceof InvalidArgumentError) Reflect.defineProperty(error, PROBLEM, { value: problem });
  return error;
}

export const problemOf = (error: object): string | undefined => Reflect.get(error, PROBLEM) as string | undefined;
