// Follows the Next.js recipe in docs/operations/platforms.md.
export async function register() {
  if (process.env.NEXT_RUNTIME === 'nodejs') await import('./next-member.mjs');
}
