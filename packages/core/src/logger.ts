export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * Receives log messages from a node, a transport or a storage backend. Must not block. If it throws or rejects, the
 * error goes to the console. The wording of `message` may change, so match on the stable name in `fields.event`,
 * which every warning and error has. If an exception is the reason, it is in `fields.error`.
 * Without a logger, warnings and errors go to the console.
 */
export type Logger = (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** Drops all messages. */
export const silent: Logger = () => {};
