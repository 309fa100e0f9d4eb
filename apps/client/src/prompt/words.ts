import { UsageError } from '@raft/cli/internal';

/**
 * Splits a line like a shell: quotes group text, and a backslash escapes the next character except inside single
 * quotes. No other characters are special. Throws {@link UsageError}.
 */
export function splitWords(line: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let at = 0; at < line.length; at++) {
    const character = line.charAt(at);
    if (character === quote) quote = undefined;
    else if (character === '\\' && quote !== "'") word = (word ?? '') + line.charAt(++at);
    else if (quote === undefined && (character === '"' || character === "'")) {
      quote = character;
      word ??= '';
    } else if (quote !== undefined || !/\s/.test(character)) word = (word ?? '') + character;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  if (quote !== undefined) throw new UsageError(`unterminated quote: missing closing ${quote}`);
  return word === undefined ? words : [...words, word];
}
