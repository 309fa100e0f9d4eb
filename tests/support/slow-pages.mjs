// Preload this file to overload an Express server: each JSON response then blocks the event loop for 20 ms.
import express from 'express';

const json = Reflect.get(express.response, 'json');
express.response.json = function (body) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return json.call(this, body);
};
