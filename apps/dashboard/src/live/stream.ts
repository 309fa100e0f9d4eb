import type { LiveReport } from './report.js';

/** Why the event stream has ended, or has not started. */
export type StreamEnd =
  | { readonly state: 'needsToken'; readonly problem?: 'wrongToken' | 'malformedToken' }
  /** `error` is present if the server has responded with one. */
  | { readonly state: 'lost'; readonly error?: string };

/** The connection is considered lost after this many milliseconds without an event. */
const silenceMs = 5000;

/** Reads the event stream until it ends for any reason. It uses `fetch` because `EventSource` cannot send a bearer token. */
export async function readStream(
  url: string,
  token: string,
  left: AbortSignal,
  onReport: (report: LiveReport) => void,
): Promise<StreamEnd> {
  // `fetch` rejects most other characters in a header, with the same error as for a server that is down.
  if (!/^[!-~]*$/.test(token)) return { state: 'needsToken', problem: 'malformedToken' };
  const silent = new AbortController();
  let timer = setTimeout(() => silent.abort(), silenceMs);
  try {
    const response = await fetch(url, {
      signal: AbortSignal.any([left, silent.signal]),
      ...(token === '' ? {} : { headers: { authorization: `Bearer ${token}` } }),
    });
    if (response.status === 401 && token === '') return { state: 'needsToken' };
    // A long paste exceeds the server's limit for headers.
    if (token !== '' && [401, 431].includes(response.status)) return { state: 'needsToken', problem: 'wrongToken' };
    if (!response.ok || response.body === null) {
      const { error } = (await response.json()) as { readonly error?: unknown };
      return typeof error === 'string' ? { state: 'lost', error } : { state: 'lost' };
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return { state: 'lost' };
      clearTimeout(timer);
      timer = setTimeout(() => silent.abort(), silenceMs);
      const events = (text + value).split('\n\n');
      text = events.pop() ?? '';
      for (const event of events) onReport(JSON.parse(event.replace(/^data: /, '')) as LiveReport);
    }
  } catch {
    // A network error, or a proxy's error page. The caller shows that the connection is lost, and retries.
    return { state: 'lost' };
  } finally {
    clearTimeout(timer);
  }
}
