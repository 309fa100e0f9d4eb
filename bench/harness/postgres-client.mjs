// The part of PostgreSQL's wire protocol that the benchmarks need: no authentication, and one request at a time.
import { connect } from 'node:net';

const protocolVersion = 3 << 16;
const headerBytes = 5;

/** @param {number} value */
const int16 = (value) => String.fromCharCode(value >>> 8, value & 255);
/** @param {number} value */
const int32 = (value) => int16(value >>> 16) + int16(value & 0xffff);
/** Each character stands for one byte. @type {(type: string, body?: string) => string} */
const message = (type, body = '') => type + int32(4 + body.length) + body;

/** @param {string} address */
export async function connectPostgres(address) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  /** @type {{ resolve(value: string | undefined): void, reject(error: Error): void, value?: string } | undefined} */
  let pending;
  let received = Buffer.alloc(0);

  socket.on('error', (error) => pending?.reject(error));
  socket.on('close', () => pending?.reject(new Error('PostgreSQL closed the connection')));
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, /** @type {Buffer} */ (chunk)]);
    while (pending && received.length >= headerBytes && received.length > received.readInt32BE(1)) {
      const end = 1 + received.readInt32BE(1);
      const [type, body] = [String.fromCharCode(received[0]), received.toString('latin1', headerBytes, end)];
      received = received.subarray(end);
      // In a DataRow, the number of columns and the length of the first one precede its value.
      if (type === 'D') pending.value = body.slice(6);
      else if (type === 'E') pending.reject(new Error(`PostgreSQL failed: ${body.replaceAll('\0', ' ')}`));
      else if (type === 'Z') pending.resolve(pending.value);
    }
  });

  /**
   * Resolves at ReadyForQuery, which follows the commit, with the value of a result that has one row and one column.
   * @type {(messages: string) => Promise<string | undefined>}
   */
  const request = (messages) =>
    new Promise((resolve, reject) => {
      pending = { resolve, reject };
      socket.write(messages, 'latin1', (error) => error && reject(error));
    });

  await request(message('', `${int32(protocolVersion)}user\0postgres\0\0`));
  return {
    /** @param {string} sql */
    query: (sql) => request(message('Q', `${sql}\0`)),
    /** Sends Bind, Execute and Sync for a prepared statement. @type {(name: string, values: number[]) => Promise<unknown>} */
    execute(name, values) {
      const texts = values.map(String).map((text) => int32(text.length) + text);
      const bind = `\0${name}\0${int16(0)}${int16(texts.length)}${texts.join('')}${int16(0)}`;
      return request(message('B', bind) + message('E', `\0${int32(0)}`) + message('S'));
    },
    close: () => void socket.end(message('X'), 'latin1'),
  };
}
