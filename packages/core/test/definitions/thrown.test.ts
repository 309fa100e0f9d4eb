import { deserialize, serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { CommandRejectedError, defineStateMachine } from '../../src/index.js';
import { scripted } from './support.js';
import type { State } from './support.js';

function raise(value: unknown): never {
  throw value;
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

const broken = { get: () => raise(new Error('getter')), enumerable: true };
const endless = (): object => Object.defineProperty({}, 'next', { get: endless });

test.for<[string, () => unknown, string]>([
  ['a string', () => 'no money', 'no money'],
  ['null', () => null, 'not an Error was thrown: null'],
  ['undefined', () => undefined, 'not an Error was thrown: undefined'],
  ['a symbol', () => Symbol('full'), 'not an Error was thrown: Symbol(full)'],
  ['a function', () => raise, 'function raise'],
  ['a plain object', () => ({ code: 'FULL', limit: 2n }), '{"code":"FULL","limit":"2"}'],
  ['an object with a message', () => ({ message: 'no money' }), 'no money'],
  ['an object with toString', () => ({ toString: () => 'no money' }), 'no money'],
  ['an object without a prototype', () => Object.assign(Object.create(null), { code: 1 }), '{"code":1}'],
  ['an object with a throwing getter', () => Object.defineProperty({}, 'message', broken), 'cannot be printed'],
  ['an object with an endless getter', endless, '{}'],
  ['an Error with a throwing getter', () => Object.defineProperty(new TypeError('x'), 'message', broken), 'TypeError'],
  [
    'an Error whose message is a symbol',
    () => Object.assign(new TypeError('x'), { message: Symbol('x') }),
    'TypeError',
  ],
  ['a revoked proxy', revokedProxy, 'cannot be printed'],
])('a command that throws %s is rejected with a useful message', ([, make, message]) => {
  const { machine, command } = scripted();
  const result = command(() => raise(make())) as Error;
  expect(result instanceof CommandRejectedError).toBe(true);
  expect(result.message).toContain(message);
  const retried = machine.resultCodec!.decode(machine.resultCodec!.encode(result)) as Error;
  expect(retried.message).toBe(result.message);
});

class Overdrawn extends Error {
  readonly #account: object;

  constructor(account: object) {
    super('overdrawn');
    this.#account = account;
  }

  get account(): object {
    return this.#account;
  }
}

test.for<[string, (account: object) => unknown, (thrown: State) => State]>([
  ['directly', (account) => account, (thrown) => thrown],
  ['in a property', (account) => Object.assign(new Error('x'), { account }), (thrown) => thrown['account']],
  ['as a cause', (cause) => new Error('x', { cause }), (thrown) => thrown['cause']],
  ['in a private field', (account) => new Overdrawn(account), (thrown) => thrown['account']],
  ['in a Map', (account) => new Map([['a', account]]), (thrown) => thrown['get']('a')],
  ['in an AggregateError', (account) => new AggregateError([account]), (thrown) => thrown['errors'][0]],
])('state that is thrown %s reaches the caller as a copy', ([, wrap, unwrap]) => {
  const { command, query } = scripted({ encode: serialize, decode: deserialize });
  command((state) => void (state['account'] = { balance: 1, bytes: Uint8Array.of(1) }));
  const thrown = [(command(({ account }) => raise(wrap(account))) as Error).cause];
  try {
    query(({ account }) => raise(wrap(account)));
  } catch (error) {
    thrown.push(error);
  }
  expect(thrown).toHaveLength(2);
  for (const account of (thrown as State[]).map(unwrap)) {
    expect(account['balance']++).toBe(1);
    account['bytes'].fill(0);
  }
  expect(query(({ account }) => [account.balance, account.bytes[0]])).toEqual([1, 1]);
});

test('the cause keeps the class, stack and fields of the error, but no closures', () => {
  const error = Object.assign(new Overdrawn({}), { code: 'E_FUNDS', undo: () => {} });
  const { cause } = scripted().command(() => raise(error)) as Error;
  expect(cause).toBeInstanceOf(Overdrawn);
  expect(cause).toMatchObject({ message: 'overdrawn', code: 'E_FUNDS', stack: error.stack });
  expect(cause).not.toHaveProperty('undo');
});

test('an unknown command in the log is fatal, and the error carries its index', () => {
  const entries = [{ index: 7, term: 1, command: ['renamed'] as never }];
  expect(() => scripted().machine.apply(entries)).toThrow(expect.objectContaining({ logIndex: 7 }));
});

test('a query rethrows an error that exposes no object unchanged', () => {
  const notFound = new Error('not found');
  const fail = (): never => {
    throw notFound;
  };
  const machine = defineStateMachine({ initial: {}, commands: {}, queries: { fail } })();
  let thrown: unknown;
  try {
    void machine.query(['fail']);
  } catch (error) {
    thrown = error;
  }
  expect(thrown).toBe(notFound);
});
