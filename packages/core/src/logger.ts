export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * Receives the log messages of a node, a transport or a storage. Must not block and must not throw. The wording of
 * `message` may change; messages that programs may act on have a stable name in `fields.event`.
 */
export type Logger = (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** Drops all messages. */
export const silent: Logger = () => {};
