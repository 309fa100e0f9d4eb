/** Returns `localhost` for `localhost:80`, and `::1` for `[::1]:80`. */
export function hostOf(address: string): string {
  return address.replace(/:\d*$/, '').replace(/^\[(.*)\]$/, '$1');
}
