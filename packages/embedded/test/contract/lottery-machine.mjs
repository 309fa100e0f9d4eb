// A definition with default options, whose command is not deterministic. The query of this module's URL selects objects.
import { randomUUID } from 'node:crypto';
import { defineObjects, defineStateMachine } from '@raft/core';

export default (import.meta.url.endsWith('?objects') ? defineObjects : defineStateMachine)({
  initial: { tickets: [] },
  commands: {
    draw: (state) => [...(state.tickets = [...state.tickets, randomUUID()])],
    fail(state) {
      state.tickets = [];
      throw new Error('closed', { cause: 'a holiday' });
    },
  },
  queries: { tickets: (state) => state.tickets },
});
