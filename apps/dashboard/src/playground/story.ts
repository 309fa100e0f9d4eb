import { scenarioPurpose } from '@raft/testkit/internal';
import type { Lesson } from './lessons.js';
import type { Track } from './track.js';

/** Returns the script's commentary for a frame: its purpose at frame 0, otherwise the comment above the line. */
export function storyAt({ script, frames }: Track, number: number): string {
  const line = frames[number]?.line;
  if (number === 0) return scenarioPurpose(script).replaceAll('\n', ' ');
  if (line === undefined || line === frames[number - 1]?.line) return '';
  const lines = script.split('\n').slice(0, line - 1);
  const comment = lines.slice(lines.findLastIndex((text) => !text.startsWith('#')) + 1);
  return comment.length === line - 1 ? '' : comment.map((text) => text.slice(1).trim()).join(' ');
}

/** The frames at which a lesson asks its questions. */
export function questionFrames({ script, frames }: Track, { questions }: Lesson): number[] {
  const lines = script.split('\n');
  return questions.map(({ after }) => {
    if (after === '') return 0;
    const line = lines.findLastIndex((text) => text === after) + 1;
    return frames.findLastIndex((frame) => frame.line === line);
  });
}
