import { useEffect, useState } from 'preact/hooks';
import type { LiveReport } from './report.js';

export interface Feed {
  readonly report: LiveReport | undefined;
  readonly state: 'connecting' | 'open' | 'lost' | 'needsToken';
  readonly setToken: (token: string) => void;
}

/** Milliseconds without an event after which the connection counts as lost, and until it is tried again. */
const silenceMs = 5000;
const retryMs = 1000;
const tokenName = 'raft-token';

/** Follows `events` of the server that the page is from. `EventSource` could not send a token. */
export function useFeed(onReport: (report: LiveReport) => void): Feed {
  const [report, setReport] = useState<LiveReport>();
  const [state, setState] = useState<Feed['state']>('connecting');
  const [token, setToken] = useState(() => sessionStorage.getItem(tokenName) ?? '');
  useEffect(() => {
    const left = new AbortController();
    const follow = async (): Promise<void> => {
      while (!left.signal.aborted) {
        const needsToken = await read(token, left.signal, (next) => {
          // The server has just begun to ask the others.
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

/** Resolves when the stream has ended for any reason: with true if the server wants another token. */
async function read(token: string, left: AbortSignal, onReport: (report: LiveReport) => void): Promise<boolean> {
  const silent = new AbortController();
  let timer = setTimeout(() => silent.abort(), silenceMs);
  try {
    const response = await fetch('events', {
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
    // Whatever ended it, the page says that the server does not answer, and tries again.
    return false;
  } finally {
    clearTimeout(timer);
  }
}
