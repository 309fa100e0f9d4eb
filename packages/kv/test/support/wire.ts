import { DecodeError } from '@raft/proto';
import { type ParsedRequest, parseRequest as parse } from '../../../service/src/wire/request.js';
import { kvRoutes } from '../../src/server/routes.js';
import { FakeNode } from './node.js';

export const { routes } = kvRoutes(new FakeNode(), {});

const types = new Map(Object.entries(routes).map(([name, route]) => [route.tag, { ...route, name }]));

/** Parses a request as a key-value server does, and returns its type as a name. */
export function parseRequest(bytes: Uint8Array): ParsedRequest<string> {
  const request = parse(bytes, types);
  if (request === undefined) throw new DecodeError('unknown request type');
  return { ...request, type: request.type.name };
}
