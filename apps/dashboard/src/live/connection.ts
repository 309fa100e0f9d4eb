import type { LiveReport } from './report.js';
import { readStream } from './stream.js';
import type { StreamEnd } from './stream.js';

export type ConnectionState = StreamEnd | { readonly state: 'connecting' | 'open' };

interface ConnectionOptions {
  readonly url: string;
  /** Keeps an accepted token for the next page load. */
  readonly storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;
  readonly onChange: (state: ConnectionState) => void;
  readonly onReport: (report: LiveReport) => void;
}

const retryMs = 1000;
const tokenName = 'raft-token';

/** Follows the server's event stream, and reconnects until the server asks for another token. */
export class Connection {
  readonly #options: ConnectionOptions;
  #attempt: AbortController | undefined;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  /** Replaces any earlier attempt. Resolves when it needs a token, or has been closed. */
  async open(token: string = this.#options.storage.getItem(tokenName) ?? ''): Promise<void> {
    const { url, storage, onChange, onReport } = this.#options;
    this.close();
    const { signal } = (this.#attempt = new AbortController());
    onChange({ state: 'connecting' });
    while (!signal.aborted) {
      let isOpen = false;
      const end = await readStream(url, token, signal, (report) => {
        // Skip reports until the server has finished its first poll of every node.
        if (report.nodes.some((node) => node.status === undefined && !node.isSilent && node.unavailable === undefined))
          return;
        onReport(report);
        if (isOpen) return;
        isOpen = true;
        storage.setItem(tokenName, token);
        onChange({ state: 'open' });
      });
      if (signal.aborted) return;
      onChange(end);
      if (end.state === 'needsToken') return storage.removeItem(tokenName);
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }

  close(): void {
    this.#attempt?.abort();
  }
}
