import { expect, test } from 'vitest';
import { Backlog, CLIENT_SHARE } from '../../../src/overload/backlog.js';
import { OverloadReport } from '../../../src/overload/overload-report.js';

function newCaller(options = {}) {
  let now = 0;
  const clock = { now: () => now } as never;
  const overload = new OverloadReport(clock, () => {});
  let probe: { sentAt: number; end(): void } | undefined;
  overload.probe = () => new Promise<void>((end) => (probe = { sentAt: now, end }));
  const backlog = new Backlog({ clock, share: CLIENT_SHARE, overload, ...options });
  const pending: number[] = [];
  return {
    wait: (ms: number) => void (now += ms),
    start(count: number) {
      for (let n = 0; n < count; n++) pending.push(backlog.start(1));
    },
    complete(latencyMs: number, signal?: AbortSignal) {
      backlog.ran(pending.shift()!, 1, { timeoutMs: 5000, startedAt: now - latencyMs, signal });
    },
    miss(count: number, timeoutMs = 5000, signal?: AbortSignal, waitedMs = timeoutMs) {
      for (const _ of pending.splice(0, count)) {
        backlog.failed(1, { timeoutMs, startedAt: now - waitedMs, signal });
        backlog.dropped(1);
      }
    },
    /** Aborts a call after 400 ms, five times per second. Each probe takes `probeMs`. */
    async keepAborting(seconds: number, probeMs: number) {
      for (let n = 0; n < 5 * seconds; n++) {
        this.wait(200);
        if (probe !== undefined && now >= probe.sentAt + probeMs) probe.end();
        await new Promise(process.nextTick);
        // A refusal prolongs an overload.
        this.refuses(100, new AbortController().signal);
        this.start(1);
        this.miss(1, 5000, AbortSignal.abort(), 400);
      }
    },
    expectedWaitMs: () => backlog.expectedAbortAt(0),
    refuses: (commands: number, signal?: AbortSignal) => backlog.check(commands, 5000, signal) !== undefined,
  };
}

/** A caller whose commands take 100 ms each. Its results became slow when 15 were pending, and 45 are pending now. */
function slowCaller() {
  const caller = newCaller();
  caller.start(21);
  for (let n = 0; n < 16; n++) {
    caller.wait(100);
    caller.complete(100 * n + 1);
  }
  caller.start(40);
  return caller;
}

test('an overload begins when more commands have timed out than were pending when the results became slow', () => {
  const caller = slowCaller();
  caller.miss(15);
  expect(caller.refuses(100)).toBe(false);
  caller.miss(1);
  expect(caller.refuses(100)).toBe(true);
});

/** Keeps ten calls pending, and lets `count` of them time out. */
function keepMissing(caller: ReturnType<typeof newCaller>, count: number): void {
  for (let n = 0; n < count; n++) {
    caller.wait(500);
    caller.miss(1);
    caller.start(1);
  }
}

test.each([
  [false, true],
  [true, false],
])('with seesAbandoned: %s, four rounds of misses without a result begin an overload: %s', (seesAbandoned, begins) => {
  const caller = newCaller({ seesAbandoned });
  caller.start(10);
  keepMissing(caller, 40);
  expect(caller.refuses(100)).toBe(false);
  keepMissing(caller, 5);
  expect(caller.refuses(100)).toBe(begins);
});

test('after an outage, the first fast result corrects the guessed rate', () => {
  const caller = newCaller();
  caller.start(10);
  keepMissing(caller, 45);
  expect(caller.refuses(100)).toBe(true);
  caller.complete(1);
  caller.wait(600);
  expect(caller.refuses(100)).toBe(false);
});

test('after an outage that follows slow results, the first fast result corrects their rate', () => {
  const caller = slowCaller();
  keepMissing(caller, 22);
  expect(caller.refuses(100)).toBe(true);
  caller.complete(1);
  caller.wait(600);
  expect(caller.refuses(100)).toBe(false);
});

test('each slow result renews the rate, so that one fast result does not correct it', () => {
  const caller = slowCaller();
  for (let n = 0; n < 120; n++) {
    caller.wait(100);
    caller.start(1);
    caller.complete(4500);
  }
  caller.miss(20);
  caller.complete(1);
  caller.wait(600);
  expect(caller.refuses(100)).toBe(true);
});

test('a fast result restarts the count of misses', () => {
  const caller = newCaller();
  caller.start(11);
  keepMissing(caller, 30);
  caller.complete(1);
  keepMissing(caller, 30);
  expect(caller.refuses(100)).toBe(false);
});

test.each([400, 600, 3000])('plain aborts after %i ms are not misses', (waitedMs) => {
  const caller = slowCaller();
  caller.miss(20, 5000, AbortSignal.abort(), waitedMs);
  expect(caller.refuses(100, new AbortController().signal)).toBe(false);
});

test.each([
  [30, 400, false],
  [6, 800, true],
  [4, 2000, false],
  [6, 2000, true],
])('%i s of plain aborts, with probes of %i ms, begin an overload: %s', async (seconds, probeMs, begins) => {
  const caller = slowCaller();
  await caller.keepAborting(seconds, probeMs);
  expect(caller.refuses(100, new AbortController().signal)).toBe(begins);
});

test.each([
  [1200, undefined],
  [1400, 400],
])('a caller whose fastest result took 800 ms judges probes of %i ms against that', async (probeMs, expectedMs) => {
  const caller = newCaller();
  caller.start(1);
  caller.wait(800);
  caller.complete(800);
  await caller.keepAborting(7, probeMs);
  expect(caller.expectedWaitMs()).toBe(expectedMs);
});

test('a result of a call with a signal ends a series of aborts, but one of another call does not', async () => {
  for (const signal of [new AbortController().signal, undefined]) {
    const caller = slowCaller();
    await caller.keepAborting(3, 2000);
    caller.complete(3000, signal);
    await caller.keepAborting(3, 2000);
    expect(caller.refuses(100, new AbortController().signal)).toBe(signal === undefined);
  }
});

test('two probes that find no queue end an overload of aborted calls', async () => {
  const caller = slowCaller();
  await caller.keepAborting(6, 2000);
  await caller.keepAborting(4, 200);
  expect(caller.refuses(100, new AbortController().signal)).toBe(false);
});

test.each([
  ['a fast result', 1, undefined],
  ['a slow result before that deadline', 300, 400],
  ['a result after that deadline', 450, undefined],
])('5 s of aborts behind a pending probe predict a deadline, and then comes %s', (_, latencyMs, expectedMs) => {
  const caller = newCaller();
  caller.start(9);
  caller.complete(1);
  for (let second = 0; second < 6; second++) {
    expect(caller.expectedWaitMs()).toBeUndefined();
    caller.wait(1000);
    caller.miss(1, 5000, AbortSignal.abort(), 400);
  }
  expect(caller.expectedWaitMs()).toBe(400);
  caller.complete(latencyMs, new AbortController().signal);
  expect(caller.expectedWaitMs()).toBe(expectedMs);
});

test('two timeouts without a miss restart the count, but a miss of a short attempt does not', () => {
  for (const [breakMs, isOverloaded] of [
    [10_001, false],
    [9000, true],
  ] as const) {
    const caller = slowCaller();
    caller.miss(10);
    caller.miss(1, 50);
    caller.wait(breakMs);
    caller.miss(10);
    expect(caller.refuses(100)).toBe(isOverloaded);
  }
});

test('an overload first refuses only calls that would be late, and a lasting one shortens the queue', () => {
  const caller = slowCaller();
  caller.miss(20);
  // The next result shows that 24 commands are ahead, which need half of the timeout.
  caller.wait(2100);
  caller.complete(2400);
  expect(caller.refuses(100)).toBe(true);
  for (let second = 1; second <= 7; second++) {
    caller.wait(1000);
    expect([caller.refuses(100), caller.refuses(1)]).toEqual([true, false]);
  }
  caller.wait(1000);
  expect([caller.refuses(100), caller.refuses(1)]).toEqual([true, true]);
});

test('after signals have timed out, a new signal counts as such a deadline, but one that has lasted longer does not', () => {
  const caller = slowCaller();
  const shutdown = new AbortController().signal;
  caller.miss(20, 5000, AbortSignal.abort(new DOMException('', 'TimeoutError')), 1000);
  expect([caller.refuses(1), caller.refuses(1, shutdown)]).toEqual([false, true]);
  caller.wait(1100);
  expect([caller.refuses(1, new AbortController().signal), caller.refuses(1, shutdown)]).toEqual([true, false]);
});

test.each([
  [9, true],
  [11, false],
])('%i s after the last slow result, the old rate outlasts a fast result: %s', (seconds, isRefused) => {
  const caller = slowCaller();
  caller.miss(20);
  for (let second = 0; second < seconds; second++) {
    caller.wait(1000);
    expect(caller.refuses(100)).toBe(true);
  }
  caller.complete(1);
  caller.wait(600);
  expect(caller.refuses(100)).toBe(isRefused);
});

test('nothing is refused while the results are fast again', () => {
  const caller = slowCaller();
  caller.miss(20);
  caller.complete(1);
  expect(caller.refuses(400)).toBe(false);
});

test.each([
  [900, true],
  [1100, false],
])('after %i ms without pending calls, a slow burst is refused: %s', (idleMs, isRefused) => {
  const caller = slowCaller();
  caller.miss(45);
  caller.wait(idleMs);
  caller.start(10);
  caller.wait(600);
  expect(caller.refuses(100)).toBe(isRefused);
});

test("an overload ends if the missed deadline was shorter than the link's latency", () => {
  const caller = newCaller();
  caller.start(11);
  caller.wait(300);
  caller.complete(300);
  for (let n = 0; n < 100; n++) {
    caller.wait(250);
    caller.miss(1, 5000, AbortSignal.abort(), 250);
    caller.start(1);
  }
  expect(caller.refuses(100, new AbortController().signal)).toBe(true);
  caller.complete(300, new AbortController().signal);
  expect(caller.refuses(100, new AbortController().signal)).toBe(false);
});
