const none: readonly never[] = [];

/**
 * Finds the commands that still wait at a server which the client has left. That server may be cut off from its cluster,
 * and hold them until they time out, while all later commands of the session wait for them. See "Leaving a server" in
 * `../README.md`.
 */
export class StrandedCommands<Sent extends { readonly address: string }> {
  #address = '';
  /** The commands in flight at the server of the latest command or response, and at all others. */
  readonly #here = new Set<Sent>();
  readonly #elsewhere = new Set<Sent>();

  add(sent: Sent): void {
    this.#moveTo(sent.address);
    this.#here.add(sent);
  }

  delete(sent: Sent): void {
    if (!this.#here.delete(sent)) this.#elsewhere.delete(sent);
  }

  /** Removes and returns the commands in flight at servers other than `address`. */
  takeAllBut(address: string): readonly Sent[] {
    this.#moveTo(address);
    if (this.#elsewhere.size === 0) return none;
    const stranded = [...this.#elsewhere];
    this.#elsewhere.clear();
    return stranded;
  }

  #moveTo(address: string): void {
    if (address === this.#address) return;
    this.#address = address;
    const all = [...this.#elsewhere, ...this.#here];
    this.#here.clear();
    this.#elsewhere.clear();
    for (const sent of all) (sent.address === address ? this.#here : this.#elsewhere).add(sent);
  }
}
