import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';

/** The addresses of a name, a SERVFAIL response, or no response. Write IPv6 addresses with all eight groups. */
export type Records = readonly string[] | 'failure' | 'silence';

export interface DnsServer {
  /** For `dns.setServers`. */
  readonly address: string;
  /** A name that is absent does not exist. */
  readonly names: Map<string, Records>;
  close(): void;
}

const recordTypes: Readonly<Record<number, number>> = { 4: 1, 6: 28 };

/** Starts a name server on loopback that serves A and AAAA records over UDP (RFC 1035). */
export async function startDnsServer(): Promise<DnsServer> {
  const names = new Map<string, Records>();
  const socket = createSocket('udp4', (query, from) => {
    const labels: string[] = [];
    let end = 12;
    for (; query[end] !== 0; end += query[end]! + 1)
      labels.push(query.toString('ascii', end + 1, end + 1 + query[end]!));
    const type = query.readUInt16BE(end + 1);
    const records = names.get(labels.join('.').toLowerCase());
    if (records === 'silence') return;
    const matching = typeof records === 'object' ? records.filter((host) => recordTypes[isIP(host)] === type) : [];
    const answers = matching.map((host) => {
      const groups = host.split(':').map((group) => group.padStart(4, '0'));
      const data = isIP(host) === 4 ? Buffer.from(host.split('.').map(Number)) : Buffer.from(groups.join(''), 'hex');
      // A pointer to the question's name, the type, class IN, a TTL of 0 and the length.
      return Buffer.concat([Buffer.of(0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length), data]);
    });
    const code = records === undefined ? 3 : records === 'failure' ? 2 : 0;
    const header = Buffer.of(query[0]!, query[1]!, 0x85, 0x80 | code, 0, 1, 0, answers.length, 0, 0, 0, 0);
    socket.send(Buffer.concat([header, query.subarray(12, end + 5), ...answers]), from.port, from.address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return { address: `127.0.0.1:${socket.address().port}`, names, close: () => void socket.close() };
}
