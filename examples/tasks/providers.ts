// Replace these with calls to your providers, which should ignore a second request with the same idempotency key.

export async function charge(_cents: bigint, idempotencyKey: string, _signal: AbortSignal): Promise<string> {
  if (Math.random() < 0.2) throw new Error('the payment service is down');
  return idempotencyKey.slice(0, 8);
}

export async function sendEmail(to: string, text: string, _idempotencyKey: string): Promise<void> {
  console.log(`to ${to}: ${text}`);
}
