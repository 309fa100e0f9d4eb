/**
 * Runs a check of the error that a command reports when its timeout expires. The command can report only what it has
 * learned by then, and a timeout that suffices on any machine would always be waited out. So start with a short one,
 * and quadruple it while the check fails, up to 32 s.
 */
export async function withGrowingTimeout(check: (timeoutMs: number) => Promise<void>): Promise<void> {
  for (const timeoutMs of [500, 2000, 8000]) {
    try {
      return await check(timeoutMs);
    } catch (error) {
      console.warn(`a timeout of ${timeoutMs} ms was not enough: ${String(error)}`);
    }
  }
  return check(32_000);
}
