import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { onTestFinished, vi } from 'vitest';

/**
 * For this test, `lookupHost` finds every name at 127.0.0.1, and a socket that looks a name up by itself fails. No name
 * server is asked.
 */
export function findNamesByLookupHostOnly(): void {
  const { lookup } = dns;
  const own = (name: string, ...rest: unknown[]): void => {
    // A server passes the address that it listens on through here.
    if (isIP(name) !== 0) Reflect.apply(lookup, dns, [name, ...rest]);
    else process.nextTick(rest.at(-1) as () => void, new Error(`${name} was not looked up by lookupHost`));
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
