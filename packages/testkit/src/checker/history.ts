/**
 * One call on a single key, as observed by the client. Each is one line of a history file. Times are in nanoseconds.
 */
export interface Operation {
  /**
   * The client that made the call. Its calls are sequential: each begins after the previous one returned or was
   * abandoned.
   */
  readonly client: string;
  readonly op: 'get' | 'set' | 'delete' | 'cas';
  readonly key: string;
  /** The value that a set or a compare-and-set writes. */
  readonly value?: string;
  /** The value that a compare-and-set expects; null: the key is absent. */
  readonly expected?: string | null;
  /** The value that a get or a failed compare-and-set returned; null: the key is absent. Omitted if unknown. */
  readonly output?: string | null;
  /** Whether a compare-and-set swapped, or a delete found the key. Omitted if unknown. */
  readonly ok?: boolean;
  readonly call: number;
  /** Null: no response arrived, so the operation may have taken effect at any time since the call, or never. */
  readonly return: number | null;
  /**
   * `fail`: the operation certainly had no effect, and checkers ignore it. Default: `ok`, or `unknown` without a
   * return.
   */
  readonly outcome?: 'ok' | 'fail' | 'unknown';
}

/** Writes one JSON object per line, so that other checkers can read the history. */
export function writeHistory(history: readonly Operation[]): string {
  return history.map((operation) => `${JSON.stringify(operation)}\n`).join('');
}

/**
 * Reads the format of {@link writeHistory} and skips empty lines. Throws an Error that names the first malformed line.
 */
export function readHistory(text: string): Operation[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return [];
    let value: unknown;
    try {
      value = JSON.parse(line);
    } catch {
      throw new Error(`line ${index + 1} of the history is not valid JSON`);
    }
    const problem = validateOperation(value);
    if (problem !== undefined) throw new Error(`line ${index + 1} of the history: ${problem}`);
    return [value as Operation];
  });
}

function validateOperation(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return 'expected an object';
  const operation = value as Readonly<Record<string, unknown>>;
  const { op } = operation;
  const isText = (name: string): boolean => typeof operation[name] === 'string';
  const isTextOrNull = (name: string): boolean => isText(name) || operation[name] === null;
  for (const name of ['client', 'key']) if (!isText(name)) return `${name} must be a string`;
  if (op !== 'get' && op !== 'set' && op !== 'delete' && op !== 'cas') return 'op must be get, set, delete or cas';
  if ((op === 'set' || op === 'cas') && !isText('value')) return `value must be a string for a ${op}`;
  if (op === 'cas' && !isTextOrNull('expected')) return 'expected must be a string or null for a cas';
  if ('output' in operation && !isTextOrNull('output')) return 'output must be a string or null';
  if ('ok' in operation && typeof operation['ok'] !== 'boolean') return 'ok must be true or false';
  const { call, return: end, outcome } = operation;
  // JSON.parse turns a number that is out of range, such as 1e999, into Infinity.
  if (!Number.isFinite(call)) return 'call must be a number of nanoseconds';
  if (end !== null && !Number.isFinite(end)) return 'return must be a number or null';
  if (end !== null && (end as number) < (call as number)) return 'return must not be before call';
  if ('outcome' in operation && outcome !== 'ok' && outcome !== 'fail' && outcome !== 'unknown')
    return 'outcome must be ok, fail or unknown';
  return undefined;
}

/** Returns a one-line, human-readable description of the operation. */
export function describeOperation(operation: Operation): string {
  const { client, op, key, value, expected, output, ok, call } = operation;
  const end = isUnknown(operation) ? 'no response' : operation.return;
  const asked = op === 'cas' ? `${show(expected)} -> ${show(value)}` : op === 'set' ? show(value) : '';
  const answer = isUnknown(operation)
    ? ''
    : op === 'get'
      ? ` = ${show(output)}`
      : ok === undefined
        ? ''
        : op === 'delete'
          ? ` (${ok ? 'existed' : 'not found'})`
          : ok
            ? ' swapped'
            : ` failed${output === undefined ? '' : `, found ${show(output)}`}`;
  return `[${call} .. ${end}] ${client}: ${op} ${key} ${asked}${answer}`.replaceAll(/ +/g, ' ').trimEnd();
}

const show = (value: string | null | undefined): string => (value === null ? 'nothing' : (value ?? '?'));

export function isUnknown(operation: Operation): boolean {
  return operation.return === null || operation.outcome === 'unknown';
}
