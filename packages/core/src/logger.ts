export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * Receives log messages from a node, a transport or a storage backend. Must not block or throw. The wording of
 * `message` may change, so applications should match on the stable name in `fields.event` instead.
 */
export type Logger = (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** Drops all messages. */
export const silent: Logger = () => {};
