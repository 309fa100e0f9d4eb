/** Replace this with a call to your provider, which should ignore a second request with the same `idempotencyKey`. */
export async function sendEmail(to: string, _idempotencyKey: string): Promise<void> {
  console.log(`sent to ${to}`);
}
