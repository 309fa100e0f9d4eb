// A state machine that reports the async contexts in which it was called.

// The test sets this global, which a worker thread does not have.
const tenant = globalThis[Symbol.for('test.tenant')];

const json = {
  encode: (value) => Buffer.from(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(Buffer.from(bytes).toString()),
};

export default function createMachine() {
  const seen = new Set();
  const record = (name) => seen.add(`${name} in ${tenant?.getStore()}`).size;
  return {
    codec: json,
    resultCodec: json,
    queryCodec: json,
    answerCodec: json,
    apply: (entries) => entries.map(() => record('apply') > 0),
    query() {
      record('query');
      return [...seen];
    },
    async *snapshot() {
      yield new Uint8Array(1);
      record('snapshot');
    },
    async restore(chunks) {
      for await (const _ of chunks);
    },
  };
}
