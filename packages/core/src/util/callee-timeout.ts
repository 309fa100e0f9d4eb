/**
 * The timeout to put in a request whose response is awaited for `waitMs`. Only the callee knows what the request was
 * waiting for and whether it took effect, so it must time out early enough for its error to arrive: 10% earlier, but
 * by at most 1 second.
 */
export function calleeTimeoutMs(waitMs: number): number {
  return waitMs - Math.min(waitMs / 10, 1000);
}
