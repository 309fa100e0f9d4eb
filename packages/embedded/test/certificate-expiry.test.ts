import { realTime } from '@raft/core/internal';
import { afterEach, expect, it, vi } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import type { Certificate } from '../../../tests/support/certificates.js';
import { watchExpiry } from '../src/certificate-expiry.js';

const authority = makeAuthority('ours', 100);
const validFor = (days: number): Certificate => authority.issue('1', ['1'], { days });

afterEach(() => void vi.restoreAllMocks());

function watch(tls: Certificate) {
  const [logger, cancel, stop] = [vi.fn(), vi.fn(), new AbortController()];
  const interval = vi.spyOn(realTime, 'setInterval').mockReturnValue({ cancel });
  watchExpiry(tls, false, logger, stop.signal);
  /** Returns the new log entries. */
  function onDay(day: number): string {
    vi.spyOn(realTime, 'wallNow').mockReturnValue(Date.now() + day * 86_400_000);
    interval.mock.lastCall![0]();
    return logger.mock.calls
      .splice(0)
      .map(([level, message, { event }]) => `${level} ${event} ${message}`)
      .join('\n');
  }
  return { onDay, cancel, stop };
}

it('logs once before and once after the certificate expires, until the member stops', () => {
  const { onDay, cancel, stop } = watch(validFor(30));
  expect(onDay(15)).toBe('');
  expect(onDay(17)).toMatch(/^warn tls_expiring tls.cert expires on/);
  expect(onDay(18)).toBe('');
  expect(onDay(31)).toMatch(/^error tls_expired tls.cert expired on/);
  expect(onDay(32)).toBe('');
  stop.abort();
  expect(cancel).toHaveBeenCalled();
});

it('follows a valid renewal only, and then warns about the CA', () => {
  const tls = validFor(30);
  const { onDay } = watch(tls);
  Object.assign(tls, { cert: validFor(365).cert });
  expect(onDay(17)).toMatch(/tls_reload_failed.*tls_expiring tls.cert/s);
  Object.assign(tls, validFor(365));
  expect(onDay(31)).toBe('');
  expect(onDay(90)).toMatch(/^warn tls_expiring tls.ca/);
});

it('only warns about a corrupt CA that the transport tolerates', () => {
  const ca = `${authority.ca}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`;
  expect(watch({ ...validFor(30), ca }).onDay(0)).toMatch(/^warn tls_risk cannot check[^\n]*$/);
});
