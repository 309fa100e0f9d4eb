import { useEffect, useState } from 'preact/hooks';
import { Connection } from './connection.js';
import type { ConnectionState } from './connection.js';
import type { LiveReport } from './report.js';

export type Feed = ConnectionState & { readonly signIn: (token: string) => void };

/** A relative URL would miss the last segment of a mount path without a trailing slash, such as `/admin/raft`. */
export function routeUrl(route: string): string {
  return `${location.origin}${location.pathname.replace(/\/?$/, '/')}${route}`;
}

/** Subscribes to the server's `events` stream, and renders again after each report. */
export function useFeed(onReport: (report: LiveReport) => void): Feed {
  const [, setReport] = useState<LiveReport>();
  const [state, onChange] = useState<ConnectionState>({ state: 'connecting' });
  const [connection] = useState(
    () =>
      new Connection({
        url: routeUrl('events'),
        storage: sessionStorage,
        onChange,
        onReport(report) {
          onReport(report);
          setReport(report);
        },
      }),
  );
  useEffect(() => {
    void connection.open();
    return () => connection.close();
  }, []);
  return { ...state, signIn: (token) => void connection.open(token) };
}
