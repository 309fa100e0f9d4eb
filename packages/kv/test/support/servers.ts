import type { Script } from '../../../service/test/fakes/servers.js';

export { type Asked, FakeServers, type Script, silent } from '../../../service/test/fakes/servers.js';

/** Responds as a leader would, always with revision 1. */
export const leads: Script = ({ request, answer }) => {
  if (request.get) answer({ get: { found: true, value: new Uint8Array(1), revision: 1 } });
  else if (request.set) answer({ set: { revision: 1 } });
  else if (request.delete) answer({ delete: { existed: true, revision: 1 } });
  else if (request.compareAndSet) answer({ compareAndSet: { swapped: true, current: { found: true, revision: 1 } } });
  else if (request.list) answer({ list: {} });
  else answer({ status: { id: '1', role: 'leader' } });
};
