import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { onTestFinished, vi } from 'vitest';

/**
 * Stubs DNS for the current test: `lookupHost` resolves every name to 127.0.0.1, and any lookup that a socket makes
 * directly fails. No DNS server is contacted.
 */
export function findNamesByLookupHostOnly(): void {
  const { lookup } = dns;
  const own = (name: string, ...rest: unknown[]): void => {
    // `server.listen` also calls `dns.lookup`, even for an IP address.
    if (isIP(name) !== 0) Reflect.apply(lookup, dns, [name, ...rest]);
    else process.nextTick(rest.at(-1) as () => void, new Error(`${name} was resolved without using lookupHost`));
  };
  const mocks = [
    vi.spyOn(dns, 'lookup').mockImplementation(own),
    vi.spyOn(dns.promises, 'lookup').mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const mock of mocks) mock.mockRestore();
    syncBuiltinESMExports();
  });
}
