// Preload this file to overload an Express server: each JSON response then blocks the event loop for 20 ms.
import express from 'express';

// oxlint-disable-next-line typescript/unbound-method -- called with the response below
const { json } = express.response;
express.response.json = function (body) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return json.call(this, body);
};
