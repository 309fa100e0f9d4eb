import type { Message } from '@raft/core';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Hello } from '@raft/proto/internal';
import { decodeEnvelope } from '@raft/proto';
import { type VirtualClock, virtualClock } from '../../../tests/support/virtual-clock.js';
import { throttledLog } from '../src/log/throttled-log.js';
import { Peers } from '../src/peer/peers.js';
import type { EnvelopeQueue } from '../src/peer/envelope-queue.js';
import type { PeerLinkEvents } from '../src/peer/peer.js';

/** A connection that the test opens and closes. */
interface Link {
  readonly address: string;
  readonly hello: Hello;
  readonly events: PeerLinkEvents;
  readonly queue: EnvelopeQueue;
  /** The reason with which this side closed the connection. */
  closed: string | undefined;
  open(): void;
  /** Returns the terms of the messages sent since the last call. */
  sent(): number[];
}

let clock: VirtualClock;
let links: Link[];
let down: string[];
let up: string[];
let lines: string[];
let lasting: string[];
let peers: Peers;

function dial(address: string, hello: Hello, queue: EnvelopeQueue, events: PeerLinkEvents) {
  let opened = false;
  const end = (reason: string): void => {
    link.closed = reason;
    events.closed({ reason, opened, refused: false });
  };
  const link: Link = {
    address,
    hello,
    events,
    queue,
    closed: undefined,
    open() {
      opened = true;
      events.opened({ unsentBytes: 0, wake() {}, flush() {}, drain: (done) => done(), stop() {} });
    },
    sent() {
      const envelope = queue.all.take();
      return envelope === undefined ? [] : decodeEnvelope(envelope).messages.map(({ term }) => term);
    },
  };
  links.push(link);
  return { finish: end, destroy: end };
}

const to = (id: string, term: number): Message => ({ type: 'timeoutNow', from: '1', to: id, term });
const at = (...pairs: [string, string][]): Map<string, string> => new Map(pairs);
const open = (): Link[] => links.filter(({ closed }) => closed === undefined);

beforeEach(() => {
  clock = virtualClock();
  links = [];
  down = [];
  up = [];
  lines = [];
  lasting = [];
  peers = new Peers({
    self: { clusterId: 'c', nodeId: '1' },
    limits: {
      maxQueuedBytes: 10_000,
      maxEnvelopeBytes: 1e6,
      maxEnvelopeName: 'max',
      minBackoffMs: 20,
      maxBackoffMs: 1000,
    },
    logger: (_, message) => void lines.push(message),
    log: throttledLog((level, message, fields) => {
      lines.push(message);
      if (level === 'warn' && fields?.['transient'] !== true) lasting.push(message);
    }, clock),
    clock,
    random: () => 1,
    advertised: () => 'self:1',
    dial,
    down: (peer) => void down.push(peer),
    up: (peer) => void up.push(peer),
  });
});

test('a member is reported as up again when only its inbound connection was replaced', () => {
  peers.setPeers('g', at(['2', 'two:2']));
  links[0]!.open();
  peers.connected('2', 'two:2');
  expect(up).toEqual(['2']);
  peers.disconnected('2');
  peers.connected('2', 'two:2');
  expect(up).toEqual(['2', '2']);
});

test('a stable connection that closes is dialed again without a pause', () => {
  peers.setPeers('g', at(['2', 'two:2']));
  links[0]!.open();
  clock.advanceSync(60_000);
  links[0]!.events.closed({ reason: 'reset', opened: true, refused: false });
  clock.advanceSync(1);
  expect(links).toHaveLength(2);
});

test('an outage is transient for 5 s, and a refusal never is', () => {
  peers.setPeers('g', at(['2', 'two:2']));
  function fail(times: number, refused: boolean): void {
    for (let i = 0; i < times; i++) {
      links.at(-1)!.events.closed({ reason: 'no', opened: false, refused });
      clock.advanceSync(1000);
    }
  }
  fail(5, false);
  expect([lines.length, lasting]).toEqual([1, []]);
  fail(20, false);
  expect(lasting).toEqual(['cannot reach peer 2 at two:2: no; retrying (for 5 s so far)']);
  links.at(-1)!.open();
  clock.advanceSync(60_000);
  links.at(-1)!.events.closed({ reason: 'reset', opened: true, refused: false });
  clock.advanceSync(1000);
  fail(1, true);
  expect(lasting.slice(1)).toEqual(['refused by peer 2 at two:2: no; retrying']);
});

describe('a flapping peer', () => {
  const flap = (times: number, openMs: number): void => {
    for (let i = 0; i < times; i++) {
      const link = links.at(-1) as Link;
      link.open();
      clock.advanceSync(openMs);
      link.events.closed({ reason: 'the peer reconnected', opened: true, refused: false });
      clock.advanceSync(1000);
    }
  };

  test('is logged the first few times, then at increasing intervals', () => {
    peers.setPeers('g', at(['2', 'two:2']));
    flap(100, 500);
    expect(links.length).toBe(101);
    expect(lines.slice(0, 2)).toEqual([
      'connected to peer 2 at two:2',
      'lost the connection to peer 2 at two:2: the peer reconnected; retrying',
    ]);
    expect(lines.length).toBeLessThan(25);
    expect(lasting).not.toEqual([]);
  });

  test('is also logged less often when it alternates between two addresses', () => {
    for (let i = 0; i < 100; i++) {
      peers.setPeers('g', at(['2', i % 2 === 0 ? 'two:2' : 'two:3']));
      links.at(-1)!.open();
      clock.advanceSync(500);
    }
    expect(links.length).toBe(100);
    expect(lines.length).toBeLessThan(20);
  });

  test('is logged every time if its connections are long-lived', () => {
    peers.setPeers('g', at(['2', 'two:2']));
    flap(5, 30_000);
    expect(lines.length).toBe(10);
  });
});

describe('a peer that is not a member of any group', () => {
  test('is dialed at its advertised address when there is a message for it', () => {
    peers.send('g', [to('2', 1)]);
    peers.connected('2', 'two:2');
    expect(links).toEqual([]);
    peers.send('g', [to('2', 2)]);
    expect(links.map(({ address, hello }) => [address, hello.targetId, hello.address])).toEqual([
      ['two:2', '2', 'self:1'],
    ]);
    links[0]!.open();
    expect(links[0]!.sent()).toEqual([2]);
    peers.send('another group', [to('2', 3)]);
    expect(links[0]!.sent()).toEqual([3]);
    expect(links).toHaveLength(1);
  });

  test('is removed when its inbound connection closes, and gets no further messages', () => {
    peers.connected('2', 'two:2');
    peers.send('g', [to('2', 1)]);
    links[0]!.open();
    peers.disconnected('2');
    expect(links[0]!.closed).toBe('closed by this node');
    peers.send('g', [to('2', 2)]);
    clock.advanceSync(60_000);
    expect(links).toHaveLength(1);
    expect(peers.stats).toEqual({});
    expect(clock.timers).toBe(0);
  });

  test('is dialed at its new address when it reconnects from there', () => {
    peers.connected('2', 'two:2');
    peers.send('g', [to('2', 1)]);
    links[0]!.open();
    peers.connected('2', 'two:3');
    expect(open().map(({ address }) => address)).toEqual(['two:3']);
    expect(down).toEqual([]);
  });

  test('is disconnected after a period without messages', () => {
    peers.connected('2', 'two:2');
    peers.send('g', [to('2', 1)]);
    links[0]!.open();
    for (let i = 0; i < 10; i += 1) {
      clock.advanceSync(10_000);
      peers.send('g', [to('2', 2 + i)]);
    }
    expect(links[0]!.closed).toBeUndefined();
    clock.advanceSync(61_000);
    expect(links[0]!.closed).toBe('closed by this node');
    expect(clock.timers).toBe(0);
    peers.send('g', [to('2', 99)]);
    expect(open().map(({ address }) => address)).toEqual(['two:2']);
  });

  test.each(['', 'nonsense', 'host:99999'])('is not dialed if it advertises the address %j', (address) => {
    peers.connected('2', address);
    peers.send('g', [to('2', 1)]);
    expect(links).toEqual([]);
    expect(lines.length).toBe(address === '' ? 0 : 1);
  });
});

describe('a peer that is a group member', () => {
  test('is dialed at its configured address, regardless of the one it advertises', () => {
    peers.connected('2', 'two:2');
    peers.send('g', [to('2', 1)]);
    peers.setPeers('g', at(['2', 'real:2']));
    expect(open().map(({ address }) => address)).toEqual(['real:2']);
    peers.connected('2', 'two:3');
    expect(open().map(({ address }) => address)).toEqual(['real:2']);
    peers.disconnected('2');
    expect(open()).toHaveLength(1);
  });

  test('is disconnected when removed, but still gets responses while its inbound connection is open', () => {
    peers.setPeers('g', at(['2', 'real:2']));
    links[0]!.open();
    peers.connected('2', 'two:2');
    peers.setPeers('g', at());
    expect(open()).toEqual([]);
    expect(down).toEqual([]);
    peers.send('g', [to('2', 1)]);
    expect(open().map(({ address }) => address)).toEqual(['two:2']);
  });

  test('switches to a new address immediately, keeps its queue, and is not reported as down', () => {
    peers.setPeers('g', at(['2', 'old:2']));
    links[0]!.open();
    peers.send('g', [to('2', 1)]);
    peers.setPeers('g', at(['2', 'new:2']));
    expect(links.map(({ address, closed }) => [address, closed])).toEqual([
      ['old:2', 'the peer address changed'],
      ['new:2', undefined],
    ]);
    links[1]!.open();
    expect(links[1]!.sent()).toEqual([1]);
    expect(down).toEqual([]);
  });

  test('is redialed without a pause after an attempt that took longer than the backoff', () => {
    peers.setPeers('g', at(['2', 'two:1']));
    for (let attempt = 1; attempt <= 10; attempt++) {
      expect(links).toHaveLength(attempt);
      clock.advanceSync(3000);
      links.at(-1)!.events.closed({ reason: 'no handshake within 3000 ms', opened: false, refused: false });
      clock.advanceSync(0);
    }
  });

  test('is dialed at a new address immediately, even during backoff', () => {
    peers.setPeers('g', at(['2', 'old:2']));
    links[0]!.events.closed({ reason: 'away', opened: false, refused: false });
    peers.setPeers('g', at(['2', 'new:2']));
    expect(links.map(({ address }) => address)).toEqual(['old:2', 'new:2']);
  });

  test('is reported as up when it connects and down when it disconnects, but not after a failed attempt', () => {
    peers.setPeers('g', at(['2', 'two:2']));
    links[0]!.events.closed({ reason: 'away', opened: false, refused: false });
    expect([down, up]).toEqual([[], []]);
    clock.advanceSync(20);
    links[1]!.open();
    expect([down, up]).toEqual([[], ['2']]);
    links[1]!.events.closed({ reason: 'broke', opened: true, refused: false });
    expect([down, up]).toEqual([['2'], ['2']]);
    clock.advanceSync(40);
    links[2]!.open();
    expect([down, up]).toEqual([['2'], ['2', '2']]);
  });
});

describe('a peer with fallback addresses', () => {
  const others = (...addresses: string[]): Map<string, string[]> => new Map([['2', addresses]]);
  const fail = (link: Link, reason = 'nobody'): void => {
    link.closed = reason;
    link.events.closed({ reason, opened: false, refused: false });
  };
  const tried = (): string[] => links.map(({ address }) => address);

  test('is tried at its configured, fallback and advertised addresses before backing off', () => {
    peers.setPeers('g', at(['2', 'log:2']), others('flag:2', 'log:2'));
    peers.connected('2', 'own:2');
    for (let i = 0; i < 3; i += 1) fail(links.at(-1)!);
    expect(tried()).toEqual(['log:2', 'flag:2', 'own:2']);
    expect(lines).toEqual([
      'cannot reach peer 2 at log:2 (nobody) or at flag:2 (nobody) or at own:2 (nobody); retrying; if it has moved, update its address with "raft-client members move 2=HOST:PORT"',
    ]);
    clock.advanceSync(20);
    for (let i = 0; i < 3; i += 1) fail(links.at(-1)!);
    expect(tried().slice(3)).toEqual(['log:2', 'flag:2', 'own:2']);
    expect(lines).toHaveLength(1);
  });

  test('is told the address it was reached at, and stays connected when that becomes its configured address', () => {
    peers.setPeers('g', at(['2', 'log:2']), others('flag:2'));
    fail(links[0]!);
    expect(links.map(({ hello }) => hello.foundAt)).toEqual([undefined, 'flag:2']);
    expect(peers.reachedAt('2')).toBeUndefined();
    links[1]!.open();
    expect(peers.reachedAt('2')).toBe('flag:2');
    expect(lines).toEqual(['connected to peer 2 at flag:2 instead of its configured address log:2']);
    peers.setPeers('g', at(['2', 'flag:2']), others('log:2'));
    expect(open().map(({ address }) => address)).toEqual(['flag:2']);
    expect(tried()).toHaveLength(2);
  });

  test('is reconnected at its previous address if the new one is unreachable', () => {
    peers.setPeers('g', at(['2', 'right:2']), others());
    links[0]!.open();
    peers.setPeers('g', at(['2', 'wrong:2']), others());
    expect(links[0]!.closed).toBe('the peer address changed');
    fail(links[1]!);
    links[2]!.open();
    expect([tried(), peers.reachedAt('2')]).toEqual([['right:2', 'wrong:2', 'right:2'], 'right:2']);
  });

  test('is not moved back by a group that still has its old address', () => {
    peers.setPeers('g', at(['2', 'old:2']), others());
    links[0]!.open();
    peers.setPeers('g', at(['2', 'new:2']), others());
    links[1]!.open();
    peers.setPeers('late', at(['2', 'old:2']), others());
    peers.setPeers('late', at(['2', 'old:2'], ['3', 'three:3']), others());
    expect(open().map(({ address }) => address)).toEqual(['new:2', 'three:3']);
  });

  test('switches from its advertised address to its configured one when it becomes a member', () => {
    peers.connected('2', 'own:2');
    peers.send('g', [to('2', 1)]);
    links[0]!.open();
    peers.setPeers('g', at(['2', 'log:2']), others());
    expect(open().map(({ address }) => address)).toEqual(['log:2']);
  });

  test('skips malformed addresses', () => {
    peers.setPeers('g', at(['2', 'A:1,5=B:2']), others('flag:2'));
    expect(tried()).toEqual(['flag:2']);
    expect(lines).toHaveLength(1);
  });
});

test('a node counts as moved only if all connected members reached it at another address', () => {
  peers.setPeers('g', at(['2', 'two:2'], ['3', 'three:3']));
  peers.connected('nonmember', 'four:4');
  expect(peers.reachedAt('1')).toBeUndefined();
  peers.connected('2', 'two:2', 'moved:1');
  expect(peers.reachedAt('1')).toBe('moved:1');
  peers.connected('3', 'three:3');
  expect(peers.reachedAt('1')).toBeUndefined();
  peers.disconnected('3');
  expect(peers.reachedAt('1')).toBe('moved:1');
});

test('close ends all connections and timers, and later calls have no effect', async () => {
  peers.setPeers('g', at(['2', 'two:2'], ['3', 'three:3']));
  links[0]!.open();
  peers.connected('4', 'four:4');
  peers.send('g', [to('4', 1)]);
  const closed = peers.close();
  peers.disconnected('4');
  await closed;
  expect(open()).toEqual([]);
  expect(clock.timers).toBe(0);
  peers.setPeers('g', at(['5', 'five:5']));
  peers.connected('6', 'six:6');
  peers.send('g', [to('6', 1), to('2', 2)]);
  expect(links).toHaveLength(3);
});
