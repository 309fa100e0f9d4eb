/** A 64-bit id that must be echoed exactly. It is a bigint only if it is not a safe integer. */
export type Id = number | bigint;

/** The TypeScript types of the scalar fields. An `int` is an int64 that is rounded beyond 2^53. */
interface Scalars {
  int: number;
  id: Id;
  bool: boolean;
  bytes: Uint8Array;
  string: string;
}

/** A list of names is an enum. */
type FieldType = keyof Scalars | readonly string[] | (() => MessageType<unknown>);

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

/** Defines the fields of one message. `Name` is the name of a message, which a field can have as its type. */
type Table<Name> = Readonly<Record<string, readonly [number, keyof Scalars | readonly string[] | Name, FieldOptions?]>>;

export type MessageTypes<Tables> = { readonly [Name in keyof Tables]: MessageType<Decoded<Tables, Name>> };

/** The message that the codecs decode for the table `Name`. */
export type Decoded<Tables, Name extends keyof Tables> = {
  [Key in keyof Tables[Name]]: FieldValue<Tables, Tables[Name][Key]>;
};

type FieldValue<Tables, Row> = Row extends readonly [number, infer Type, ...infer Options]
  ? Options extends [{ repeated: true }]
    ? readonly NonNullable<Value<Tables, Type>>[]
    : Value<Tables, Type> | (Options extends [{ oneof: true }] ? undefined : never)
  : never;

type Value<Tables, Type> = Type extends keyof Scalars
  ? Scalars[Type]
  : Type extends keyof Tables
    ? Decoded<Tables, Type> | undefined
    : number;

/** A message that may omit fields at any depth, or its protobuf encoding, which is copied into the output as it is. */
export type Encodable<Message> = { [Key in keyof Message]?: Message[Key] | Nested<Message[Key]> } | Uint8Array;

type Nested<Type> = Type extends readonly (infer Item)[]
  ? readonly Nested<Item>[]
  : Type extends Fields
    ? Encodable<Type>
    : never;

/** Limits the recursion of nested transactions. Each level takes two messages. */
export const maxDepth = 64;
/** Limits the objects that one request can allocate, because an empty element takes only two bytes. */
export const maxElements = 65_536;

const noBytes = new Uint8Array(0);

export function defineMessages<Tables extends Record<keyof Tables, Table<keyof Tables>>>(
  tables: Tables,
): MessageTypes<Tables> {
  const types: Record<string, MessageType<unknown>> = {};
  const resolve = (type: string | readonly string[]): FieldType => {
    if (typeof type !== 'string' || !Object.hasOwn(tables, type)) return type as FieldType;
    // Messages can contain each other, so this one may not exist yet.
    let nested: MessageType<unknown> | undefined;
    return () => (nested ??= types[type]!);
  };
  for (const [name, table] of Object.entries(tables as Record<string, Table<string>>))
    types[name] = message(table, resolve);
  return types as MessageTypes<Tables>;
}

function message(table: Table<string>, resolve: (type: string | readonly string[]) => FieldType): MessageType<unknown> {
  const fields = Object.entries(table).map(([name, [number, type, options]]): Field => {
    const { repeated = false, oneof = false, json = name.replace(/[A-Z]/g, '_$&').toLowerCase() } = options ?? {};
    return { name, number, type: resolve(type), repeated, oneof, json };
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
      return created;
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
