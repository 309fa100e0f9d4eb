/** A 64-bit id that must be echoed exactly. It is a bigint only if it is not a safe integer. */
export type Id = number | bigint;

/** A message, or its protobuf encoding, which is copied into the output as it is. */
export type Encodable<Message> = Partial<Message> | Uint8Array;

/** An `int` is an int64 that is rounded beyond 2^53. A list of names is an enum. */
export type FieldType = 'int' | 'id' | 'bool' | 'bytes' | 'string' | readonly string[] | (() => MessageType<unknown>);

interface FieldOptions {
  readonly repeated?: boolean;
  /** The field is undefined when absent, and is encoded even if it has the default value. */
  readonly oneof?: boolean;
  /** The name in JSON. Default: the property name in snake case. */
  readonly json?: string;
}

export interface Field extends Required<FieldOptions> {
  readonly name: string;
  readonly number: number;
  readonly type: FieldType;
}

/** Describes a message to the protobuf and JSON codecs. */
export interface MessageType<Message> {
  readonly fields: readonly Field[];
  readonly byNumber: readonly (Field | undefined)[];
  /** Returns a message in which every field has its default value. */
  create(): Message;
}

export type Fields = Record<string, unknown>;

/** Limits the recursion of nested transactions. Each level takes two messages. */
export const maxDepth = 64;
/** Limits the objects that one request can allocate, because an empty element takes only two bytes. */
export const maxElements = 65_536;

const noBytes = new Uint8Array(0);

export function message<Message>(table: {
  readonly [Name in keyof Message]-?: readonly [number, FieldType, FieldOptions?];
}): MessageType<Message> {
  const rows = Object.entries<readonly [number, FieldType, FieldOptions?]>(table);
  const fields = rows.map(([name, [number, type, options]]): Field => {
    const { repeated = false, oneof = false, json = name.replace(/[A-Z]/g, '_$&').toLowerCase() } = options ?? {};
    return { name, number, type, repeated, oneof, json };
  });
  const byNumber: Field[] = [];
  for (const field of fields) byNumber[field.number] = field;
  const defaults = Object.fromEntries(fields.map((field) => [field.name, defaultOf(field)]));
  const lists = fields.filter((field) => field.repeated);
  return {
    fields,
    byNumber,
    create() {
      const created = { ...defaults };
      for (const { name } of lists) created[name] = [];
      return created as Message;
    },
  };
}

function defaultOf({ type, oneof }: Field): unknown {
  if (oneof || typeof type === 'function') return undefined;
  return type === 'bytes' ? noBytes : type === 'string' ? '' : type === 'bool' ? false : 0;
}

/** As in proto3, a field with the default value is not sent. */
export function isOmitted(field: Field, value: unknown): boolean {
  if (value === undefined) return true;
  if (field.repeated) return (value as unknown[]).length === 0;
  if (field.oneof || typeof field.type === 'function') return false;
  return field.type === 'bytes' ? (value as Uint8Array).length === 0 : !value;
}

export function toId(value: bigint): Id {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}
