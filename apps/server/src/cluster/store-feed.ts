import { get } from 'node:http';
import type { ClientRequest } from 'node:http';

/** Follows the leader's `/events` for its locks and jobs, which `raft-cluster` cannot read from a node's status. */
export class StoreFeed {
  #stream: { readonly address: string; readonly request: ClientRequest } | undefined;
  #latest: object | undefined;

  /** Returns the latest overview, which is kept while there is no leader. `address` is the leader's `--http`. */
  poll(address: string | undefined): object | undefined {
    if (address !== undefined && address !== this.#stream?.address) this.#open(address);
    return this.#latest;
  }

  close(): void {
    this.#stream?.request.destroy();
    this.#stream = undefined;
    this.#latest = undefined;
  }

  #open(address: string): void {
    this.#stream?.request.destroy();
    const request = get(`http://${address}/events`, { agent: false }, (response) => {
      // A node that requires a token refuses. Its own dashboard prompts for one.
      if (response.statusCode !== 200) return void response.resume();
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        const events = (text + chunk).split('\n\n');
        text = events.pop()!;
        const event = events.at(-1)?.slice('data: '.length);
        if (event !== undefined) this.#latest = (JSON.parse(event) as { store?: object }).store;
      });
      response.on('close', reopenLater);
    });
    // The page already reports a node that is down.
    const reopenLater = (): void => {
      if (this.#stream?.request === request) this.#stream = undefined;
    };
    request.on('error', reopenLater);
    this.#stream = { address, request };
  }
}
