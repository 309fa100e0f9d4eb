import type { LogIndex } from '@raft/core';
import { wrongType } from '@raft/core/internal';
import { InvalidValueError, type SchemaIssue } from '../../errors.js';

/** @inline */
type Validation<Value> =
  | { readonly value: Value; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/** A validator that implements Standard Schema, such as a zod or valibot schema. */
export interface StandardSchema<Value, Input = Value> {
  readonly '~standard': {
    readonly version: 1;
    readonly validate: (value: unknown) => Validation<Value> | Promise<Validation<Value>>;
    readonly types?: { readonly input: Input; readonly output: Value } | undefined;
  };
}

interface Encoded<Value> {
  readonly text: string;
  /** What a read of `text` returns. */
  readonly value: Value;
}

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Converts values to and from JSON, and validates them in both directions. */
export class JsonCodec<Value> {
  readonly #schema: StandardSchema<Value, unknown> | undefined;

  constructor(schema: StandardSchema<Value, unknown> | undefined) {
    if (
      schema !== undefined &&
      typeof (schema as Partial<typeof schema> | null)?.['~standard']?.validate !== 'function'
    )
      throw wrongType('schema', 'a Standard Schema, such as a zod or valibot schema', schema);
    this.#schema = schema;
  }

  /**
   * Stores the schema's input, because its output need not be valid input. Returns a promise only if the schema does,
   * so that other writes keep their call order.
   */
  encode(key: string, input: unknown): Encoded<Value> | Promise<Encoded<Value>> {
    const text = stringify(key, input, this.#schema !== undefined);
    // Validate what readers will see, so that a write cannot store a value that they reject.
    const result = this.#validate(JSON.parse(text));
    const finish = (settled: Validation<Value>): Encoded<Value> => ({ text, value: valueOf(settled, key, undefined) });
    return 'then' in result ? result.then(finish) : finish(result);
  }

  /** Rejects only with {@link InvalidValueError}. */
  async decode(key: string, bytes: Uint8Array, revision: LogIndex): Promise<Value> {
    let parsed: unknown;
    try {
      parsed = JSON.parse(utf8.decode(bytes));
    } catch (cause) {
      throw new InvalidValueError(key, 'not valid JSON', { revision, cause });
    }
    let result: Validation<Value>;
    try {
      result = await this.#validate(parsed);
    } catch (cause) {
      throw new InvalidValueError(key, 'the schema threw an error', { revision, cause });
    }
    return valueOf(result, key, revision);
  }

  #validate(value: unknown): Validation<Value> | Promise<Validation<Value>> {
    return this.#schema === undefined ? { value: value as Value } : this.#schema['~standard'].validate(value);
  }
}

function valueOf<Value>(result: Validation<Value>, key: string, revision: LogIndex | undefined): Value {
  if (!result.issues) return result.value;
  const { issues } = result;
  const { message = 'rejected by the schema', path = [] } = issues[0] ?? {};
  const names = Array.from(path, (step) => String(typeof step === 'object' ? step.key : step));
  throw new InvalidValueError(key, names.length === 0 ? message : `${names.join('.')}: ${message}`, {
    revision,
    issues,
  });
}

/**
 * Like `JSON.stringify`, but rejects what that would silently change. An object with `toJSON`, such as a Date, is read
 * back as another type, so it needs a schema that checks or converts the result.
 */
function stringify(key: string, input: unknown, allowsToJson: boolean): string {
  let isRoot = true;
  function check(this: Record<string, unknown>, name: string, converted: unknown): unknown {
    const isProperty = !isRoot && !Array.isArray(this);
    const value = allowsToJson ? converted : this[name];
    const problem = value === undefined && isProperty ? undefined : describeUnsupported(value);
    if (problem !== undefined) {
      const where = isRoot ? '' : isProperty ? ` in property "${name}"` : ` at index ${name}`;
      throw new InvalidValueError(key, `JSON cannot represent ${problem}${where}`);
    }
    isRoot = false;
    return converted;
  }
  try {
    return JSON.stringify(input, check);
  } catch (cause) {
    if (cause instanceof InvalidValueError) throw cause;
    throw new InvalidValueError(key, `cannot convert it to JSON: ${String(cause).split('\n')[0]}`, { cause });
  }
}

function describeUnsupported(value: unknown): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (value === undefined) return 'undefined';
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (typeof Object.getOwnPropertyDescriptor(value, 'toJSON')?.value === 'function') return 'a toJSON method';
  // A comparison with Object.prototype would fail for objects from another realm, such as Jest's.
  const prototype: unknown = Object.getPrototypeOf(value);
  if (Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null) return undefined;
  return `an instance of ${value.constructor?.name || 'a class'}`;
}
