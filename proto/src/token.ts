/** Whether `text` is a valid token: printable ASCII without spaces, which every transport can carry. */
export function isToken(text: string): boolean {
  return /^[!-~]{1,1024}$/.test(text);
}
