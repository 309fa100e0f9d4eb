/** Shows the latest state of a long command once per second, if stderr is a terminal. */
export class Meter {
  #line: string;
  readonly #show: ((line: string) => void) | undefined;
  readonly #ticker: NodeJS.Timeout | undefined;

  constructor(show: ((line: string) => void) | undefined, line: string) {
    this.#line = line;
    this.#show = show;
    this.#ticker = show && setInterval(() => show(this.#line), 1000);
  }

  /** The `onProgress` option of `@raft/archive`. */
  readonly onProgress = ({ bytes, totalBytes }: { readonly bytes: number; readonly totalBytes: number }): void => {
    if (bytes > 0) this.#line = `read ${mib(bytes)} of ${mib(totalBytes)} MiB`;
  };

  set(line: string): void {
    this.#line = line;
  }

  stop(): void {
    clearInterval(this.#ticker);
    this.#show?.('');
  }
}

const mib = (bytes: number): string => (bytes / 2 ** 20).toFixed(1);
