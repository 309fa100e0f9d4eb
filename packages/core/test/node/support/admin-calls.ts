import type { Message, Transport } from '../../../src/index.js';

/** The kind of frame in an administrative message; undefined for other messages. */
export function adminKind(message: Message): string | undefined {
  const admin = 'admin' in message ? message.admin : undefined;
  return /^\{"kind":"(\w+)"/.exec(admin ?? '')?.[1];
}

/** Drops the `admin` field of received messages, as the decoder of a version without that field does. */
export function withoutAdminCalls(inner: () => Transport): Partial<Transport> {
  const strip = (message: Message): Message => ('admin' in message ? { ...message, admin: undefined } : message);
  return {
    attach: (group, receiver) =>
      inner().attach(group, { ...receiver, receive: (messages) => receiver.receive(messages.map(strip)) }),
  };
}
