// Reads the frames of a stack without any text that a caller's input could have put there.

const MAX_FRAME_LENGTH = 1000;
const FRAME = /^ +at .*(?::\d+:\d+\)?|<anonymous>\)?|\((?:native(?::\d+)?|unknown|:0|index \d+)\))$/;
/** A built-in function, such as `JSON.parse`, has no source file. V8 writes the first form, and Bun the others. */
export const BUILT_IN_FRAME: RegExp = /\((?:<anonymous>|unknown|native(?::\d+)*)\)$/;
/** Bun puts this first in the stack of every `SyntaxError`, even one that the application throws, and beyond `stackTraceLimit`. */
const PARSER_FRAME = '    at <parse> (:0)';

/** A message can imitate frames, so this returns none unless it is certain where the message ends. */
export function framesOf({ code, message, name, stack = '' }: Error & { code?: unknown }): string[] {
  // Node.js adds the code to the name of its own errors.
  const headers = [name, `${name} [${String(code)}]`].map((each) =>
    message === '' ? `${each}\n` : `${each}: ${message}\n`,
  );
  const header = headers.find((each) => stack.startsWith(each));
  if (header === undefined) return [];
  const lines = stack.slice(header.length).split('\n');
  if (lines[0] === PARSER_FRAME) lines.shift();
  // Additional lines are the rest of a message that was shortened later, or text that was appended to the stack.
  const { stackTraceLimit = 0 } = Error as { stackTraceLimit?: number };
  if (lines.length > stackTraceLimit || lines.some((line) => line.length > MAX_FRAME_LENGTH)) return [];
  // With a higher limit, the count proves little. A line break in a method's name also splits a frame.
  return lines.every((line) => FRAME.test(line)) ? lines : [];
}

/** Keeps each frame's location, and its function's name only if that occurs in `source`. */
export function safeFrames(frames: readonly string[], source: string): string[] {
  const words = new Set(source.match(/[\w$]+/g));
  return frames.flatMap((line) => {
    const [, callee = '', location] = /^ +at (?:(.*) \(|async )?(.+:\d+:\d+)\)?$/.exec(line) ?? [];
    if (location === undefined || BUILT_IN_FRAME.test(line)) return [];
    const name = callee.slice(callee.lastIndexOf('.') + 1);
    return [words.has(name) ? `${name} (${location})` : location];
  });
}
