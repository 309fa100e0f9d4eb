/**
 * A uniquely named command and its outcome: `done` (acknowledged), `no` (definitely not applied) or `maybe` (unknown).
 */
export interface NamedCommand {
  readonly name: string;
  readonly end: 'done' | 'no' | 'maybe';
}

/**
 * Checks that the state machine applied acknowledged commands exactly once, commands with an unknown outcome at most
 * once, and no rejected or unsent commands. `applied` lists the names in the order they were applied. Returns one line
 * per problem.
 */
export function checkExactlyOnce(commands: readonly NamedCommand[], applied: readonly string[]): string[] {
  const times = new Map<string, number>();
  for (const name of applied) times.set(name, (times.get(name) ?? 0) + 1);
  const problems = [...times]
    .filter(([, count]) => count > 1)
    .map(([name, count]) => `${name} was applied ${count} times`);
  const given = new Set(commands.map(({ name }) => name));
  for (const name of times.keys()) if (!given.has(name)) problems.push(`${name} was applied, but never submitted`);
  for (const { name, end } of commands) {
    const isApplied = times.has(name);
    if (end === 'done' && !isApplied) problems.push(`${name} was acknowledged, but never applied`);
    if (end === 'no' && isApplied) problems.push(`${name} was reported as not applied, but was applied`);
  }
  return problems;
}
