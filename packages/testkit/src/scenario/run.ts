import { play, ScriptState } from './commands.js';
import type { ScenarioEvent } from './commands.js';

/** Thrown when a script line is invalid or its expectation fails. */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError';
  /** The 1-based line number. */
  readonly line: number;

  constructor(line: number, text: string, cause: unknown) {
    super(`line ${line}, "${text}": ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.line = line;
  }
}

/** Returns the script's leading comment, which describes what it tests, or an empty string if there is none. */
export function scenarioPurpose(script: string): string {
  const lines = script.split('\n');
  const end = lines.findIndex((line) => !line.startsWith('#'));
  return lines
    .slice(0, end < 0 ? lines.length : end)
    .map((line) => line.replace(/^#\s?/, ''))
    .join('\n')
    .trim();
}

/** Runs a script on a cluster of Raft cores. Throws {@link ScenarioError} at the first line that fails. */
export function runScenario(script: string): void {
  for (const step of steps(new ScriptState(), script)) void step;
}

export interface ScenarioStep {
  /** The 1-based line number, or undefined for events that occur after the script has ended. */
  readonly line: number | undefined;
  readonly event: ScenarioEvent;
}

/** Plays a script one event at a time. Throws {@link ScenarioError} at the first line that fails. */
export function* steps(state: ScriptState, script: string): Generator<ScenarioStep, void> {
  for (const [position, whole] of script.split('\n').entries()) {
    const text = whole.replace(/#.*/, '').trim();
    if (text === '') continue;
    const line = position + 1;
    try {
      for (const event of play(state, text)) yield { line, event };
    } catch (error) {
      throw new ScenarioError(line, text, error);
    }
  }
  for (const event of state.start()) yield { line: undefined, event };
}
