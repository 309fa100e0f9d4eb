import { defineObjects } from '@raft/core';

/** One object per room. A room keeps only its latest messages, because viewers receive the whole result of a query. */
export const rooms = defineObjects({
  initial: { total: 0, messages: [] as string[] },
  commands: {
    post(room, message: string) {
      room.messages = [...room.messages, message].slice(-50);
      return ++room.total;
    },
  },
  queries: { view: (room) => room },
});
