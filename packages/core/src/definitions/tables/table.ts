import { InvalidArgumentError } from '../../errors.js';
import type { StandardSchema } from '../../standard-schema.js';
import { checkType, wrongType } from '../../util/check-arguments.js';
import { checkSync } from '../definition.js';
import type { IndexSchema, RowFunction, TableSchema } from './schema.js';
import type { EnclosingDefinition, Table } from './types.js';

type Check = (definition: EnclosingDefinition, name: string) => void;

interface Declaration extends Pick<TableSchema, 'validator'> {
  readonly indexes: readonly Omit<IndexSchema, 'path'>[];
  readonly checks?: readonly Check[];
}

/**
 * Includes `true` if the types show a default or a conversion. A brand or a type guard only narrows a type, and `z.ZodType<Row>`
 * has an unknown input. `Depth` ends a recursive type.
 */
type Converts<Input, Row, Depth extends 0[] = []> = [Input] extends [Row]
  ? false
  : unknown extends Input
    ? [Row] extends [object | null | undefined]
      ? false
      : true
    : [Row, Extract<Input, null | undefined>] extends [Input, Row]
      ? ConvertsInside<NonNullable<Input>, NonNullable<Row>, [...Depth, 0]>
      : true;

type ConvertsInside<Input, Row, Depth extends 0[]> = Depth['length'] extends 6
  ? false
  : [Input, Row] extends [readonly (infer From)[], readonly (infer To)[]]
    ? Converts<From, To, Depth>
    : [Input] extends [object]
      ? { [Key in keyof Input & keyof Row]-?: Converts<Input[Key], Row[Key], Depth> }[keyof Input & keyof Row]
      : false;

/** A table may come from another copy of this package. */
const DECLARATION = Symbol.for('raft.table');

/**
 * Declares a table for {@link defineTables}, with string keys and rows of the type `Row`.
 *
 * Only the compiler checks that type, so validate untrusted input in your commands, or pass a schema. By default, a row
 * must be a JSON object.
 *
 * @example
 * ```ts
 * import { table } from '@raft/core';
 *
 * const users = table<{ name: string; email: string }>().index('byEmail', (user) => [user.email]);
 * ```
 */
export function table<Row extends object>(): Table<Row>;
/**
 * Declares a table whose rows must match a synchronous Standard Schema, such as a zod, valibot or arktype schema. A command that
 * changes a row and leaves it invalid is rejected with a {@link ConstraintViolation}.
 *
 * The schema only checks rows. A row that it would convert, complete with a default or strip of a new property is invalid, so
 * store the result of parsing.
 *
 * @example
 * ```ts
 * import { table } from '@raft/core';
 * import { z } from 'zod';
 *
 * const users = table(z.object({ email: z.email() })).unique('byEmail', (user) => [user.email]);
 * ```
 */
export function table<Row extends object, Input = Row>(
  schema: StandardSchema<Row, Input> &
    NoInfer<true extends Converts<Input, Row> ? 'the schema of a table cannot have defaults or conversions' : unknown>,
): Table<Row>;
export function table(...given: unknown[]): object {
  const validator = (given[0] as StandardSchema<unknown> | undefined)?.['~standard'];
  // An undefined schema, as from an import cycle, must not turn the checks off.
  if (given.length > 0 && typeof validator?.validate !== 'function')
    throw wrongType('argument of table', 'a Standard Schema, such as a zod or valibot schema', given[0]);
  if (given.length > 1)
    throw new InvalidArgumentError('table takes only a schema; add an index with table().index(name, of)');
  return declare({ validator, indexes: [] });
}

function declare(declaration: Declaration): object {
  const { checks = [], indexes } = declaration;
  const adder =
    (isUnique: boolean) =>
    (name: string, of: RowFunction, ...extra: unknown[]) => {
      checkType('name of an index', name, 'string');
      checkType(`index ${name}`, of, 'function');
      checkSync('the index ', { [name]: of });
      if (extra.length > 0) throw new InvalidArgumentError(`invalid index ${name}: an index takes no options`);
      if (indexes.some((index) => index.name === name))
        throw new InvalidArgumentError(`the index ${name} is defined twice`);
      return declare({ ...declaration, indexes: [...indexes, { name, of, isUnique }] });
    };
  const requires = (check: Check): object => {
    checkType('argument of requires', check, 'function');
    checkSync('the argument of ', { requires: check });
    return declare({ ...declaration, checks: [...checks, check] });
  };
  return { [DECLARATION]: declaration, index: adder(false), unique: adder(true), requires };
}

/** Undefined unless `value` is a result of {@link table}. */
export const declarationOf = (value: unknown): Declaration | undefined =>
  Reflect.get(Object(value), DECLARATION) as Declaration | undefined;
