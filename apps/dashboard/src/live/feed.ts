import { useEffect, useState } from 'preact/hooks';
import type { LiveReport } from './report.js';

export interface Feed {
  readonly report: LiveReport | undefined;
  readonly state: 'connecting' | 'open' | 'lost' | 'needsToken';
  readonly setToken: (token: string) => void;
}

/** The connection is considered lost after this many milliseconds without an event. */
const silenceMs = 5000;
const retryMs = 1000;
const tokenName = 'raft-token';

/** A relative URL would miss the last segment of a mount path without a trailing slash, such as `/admin/raft`. */
export function routeUrl(route: string): string {
  return `${location.origin}${location.pathname.replace(/\/?$/, '/')}${route}`;
}

/** Subscribes to the server's `events` stream. It uses `fetch` because `EventSource` cannot send a bearer token. */
export function useFeed(onReport: (report: LiveReport) => void): Feed {
  const [report, setReport] = useState<LiveReport>();
  const [state, setState] = useState<Feed['state']>('connecting');
  const [token, setToken] = useState(() => sessionStorage.getItem(tokenName) ?? '');
  useEffect(() => {
    const left = new AbortController();
    const follow = async (): Promise<void> => {
      while (!left.signal.aborted) {
        const needsToken = await read(token, left.signal, (next) => {
          // Skip reports until the server has finished its first poll of every node.
          if (next.nodes.some((node) => node.status === undefined && !node.isSilent && node.unavailable === undefined))
            return;
          onReport(next);
          setReport(next);
          setState('open');
        });
        if (left.signal.aborted) return;
        setState(needsToken ? 'needsToken' : 'lost');
        if (needsToken) return;
        await new Promise((resolve) => setTimeout(resolve, retryMs));
      }
    };
    void follow();
    return () => left.abort();
  }, [token]);
  return {
    report,
    state,
    setToken(next) {
      sessionStorage.setItem(tokenName, next);
      setState('connecting');
      setToken(next);
    },
  };
}

/** Reads the event stream until it ends for any reason. Returns true if the server requires a different token. */
async function read(token: string, left: AbortSignal, onReport: (report: LiveReport) => void): Promise<boolean> {
  const silent = new AbortController();
  let timer = setTimeout(() => silent.abort(), silenceMs);
  try {
    const response = await fetch(routeUrl('events'), {
      signal: AbortSignal.any([left, silent.signal]),
      ...(token === '' ? {} : { headers: { authorization: `Bearer ${token}` } }),
    });
    if (response.status === 401) return true;
    if (!response.ok || response.body === null) return false;
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return false;
      clearTimeout(timer);
      timer = setTimeout(() => silent.abort(), silenceMs);
      const events = (text + value).split('\n\n');
      text = events.pop() ?? '';
      for (const event of events) onReport(JSON.parse(event.replace(/^data: /, '')) as LiveReport);
    }
  } catch {
    // All errors are handled alike: the caller marks the connection as lost and retries.
    return false;
  } finally {
    clearTimeout(timer);
  }
}
