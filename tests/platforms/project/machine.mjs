import { defineObjects } from '@raft/core';

export default defineObjects({
  initial: { text: '' },
  commands: {
    put: (object, text) => void (object.text = text),
    reject() {
      throw new Error('rejected on purpose');
    },
  },
  queries: { text: (object) => object.text },
});
