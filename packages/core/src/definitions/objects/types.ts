import type { CommandVersions } from '../../state-machine.js';
import type { ArgumentsOf, FunctionCall, ResultOf, StateMachineDefinition } from '../types.js';

/** The functions as a caller sees them: the object's key precedes their arguments. */
export type KeyedFunctions<Functions> = {
  readonly [Name in keyof Functions]: (
    state: never,
    key: string,
    ...args: ArgumentsOf<Functions[Name]>
  ) => ResultOf<Functions[Name]>;
};

export type ObjectCommands<Commands> = KeyedFunctions<Commands> & {
  /** Deletes an object, and returns whether it existed. */
  readonly $delete: (state: never, key: string) => boolean;
};

export type ObjectQueries<Queries> = KeyedFunctions<Queries> & {
  /** Lists keys in ascending order of their UTF-16 code units. */
  readonly $keys: (state: never, options?: ObjectKeysOptions) => ObjectKeysPage;
};

export interface ObjectKeysOptions {
  /** Lists only greater keys. Pass the previous page's `next`. */
  readonly after?: string | undefined;
  /** The maximum number of keys, from 1 to 10,000. Default: 1,000. */
  readonly limit?: number | undefined;
}

export interface ObjectKeysPage {
  readonly keys: string[];
  /** Absent on the last page. */
  readonly next?: string;
}

/** Like {@link StateMachineDefinition}, except that the state is one object. */
export interface ObjectsDefinition<State, Commands, Queries> extends Omit<
  StateMachineDefinition<State, Commands, Queries>,
  'commandVersions'
> {
  /** See {@link StateMachineDefinition.commandVersions}. `of` receives the whole call, including the key. */
  readonly commandVersions?: CommandVersions<FunctionCall<ObjectCommands<Commands>>> | undefined;
}
