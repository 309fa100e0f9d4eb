import { expect, it } from 'vitest';
import { parsePeer } from '../src/link/peer-list.js';

it.each([
  ['host:7001', undefined, 'host:7001'],
  ['1 = host:7001', '1', 'host:7001'],
  ['zone=a=host:7001', 'zone=a', 'host:7001'],
  ['1=name=a', '1', 'name=a'],
])('splits %j into an ID and an address', (item, id, address) => {
  expect(parsePeer(item)).toEqual({ id, address });
});
