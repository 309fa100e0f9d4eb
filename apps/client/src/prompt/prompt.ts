import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { completionsOf, describeUnknownVariables, escapeControls, UsageError } from '@raft/cli/internal';
import { runLine } from '../cli.js';
import type { ProgramContext } from '../commands/context.js';
import { Connections } from '../connection/connections.js';
import { program } from '../flags/commands.js';
import { exitCodes } from '../output/exit-codes.js';
import { historySize, readHistory, writeHistory } from './history.js';
import { splitWords } from './words.js';

const ownCommands = ['help', 'exit'];

const completions = completionsOf(program);

const help = [
  ...Object.entries(program.commands ?? {}).map(([name, { usage = '' }]) => `  ${name} ${usage}`.trimEnd()),
  '  help [COMMAND]\n  exit, or Ctrl-D\nCtrl-C cancels the running command, or clears the line.\n',
].join('\n');

/** Reads commands from the terminal until the user ends it, and runs them over one connection. */
export async function runPrompt(context: ProgramContext): Promise<number> {
  const unknown = describeUnknownVariables(context.env);
  if (unknown !== undefined) context.stderr(`raft-client: ${unknown}\n`);
  // Remove the unknown variables, so that each command does not warn about them again.
  const known = Object.entries(context.env).filter(([name, value]) => !describeUnknownVariables({ [name]: value }));
  const env = Object.fromEntries(known);
  const connections = new Connections();
  let history = readHistory();
  /** Set while a command runs. */
  let interrupt: (() => void) | undefined;
  const terminal = createInterface({
    input: process.stdin,
    output: echoTo(process.stdout),
    terminal: true,
    prompt: '> ',
    completer: complete,
    history,
    historySize,
    removeHistoryDuplicates: true,
  });
  terminal.on('history', (lines) => (history = lines));
  terminal.on('SIGINT', () => {
    if (interrupt !== undefined) return interrupt();
    // Moves to the end, so that the whole line is deleted.
    terminal.write(null, { ctrl: true, name: 'e' });
    terminal.write(null, { ctrl: true, name: 'u' });
  });
  // Ctrl-D leaves the cursor on the prompt line, so a newline is printed on exit.
  let isEnded = true;
  terminal.prompt();
  for await (const line of terminal) {
    if (/^\s*(exit|quit)\s*$/i.test(line)) {
      isEnded = false;
      break;
    }
    const ended = new AbortController();
    let endsItself = false;
    interrupt = () => (endsItself ? ended.abort() : connections.abort());
    await run(line, connections, {
      ...context,
      env,
      isPrompt: true,
      interrupted() {
        endsItself = true;
        return ended.signal;
      },
    });
    interrupt = undefined;
    terminal.prompt();
  }
  terminal.close();
  if (isEnded) await context.stdout('\n');
  writeHistory(history);
  await connections.close();
  return exitCodes.done;
}

/** readline echoes pasted C1 and bidirectional controls as they are. Its own cursor movements must get through. */
function echoTo(screen: NodeJS.WriteStream): Writable {
  const echo = new Writable({
    write(chunk: Buffer, _encoding, done) {
      screen.write(escapeControls(chunk.toString(), '\u001b\r\n\t'));
      done();
    },
  });
  screen.on('resize', () => echo.emit('resize'));
  return Object.defineProperty(echo, 'columns', { get: () => screen.columns });
}

async function run(line: string, connections: Connections, context: ProgramContext): Promise<void> {
  try {
    const words = splitWords(line);
    if (words.length === 0) return;
    if (words.join(' ').toLowerCase() === 'help') return await context.stdout(help);
    // The servers may be gone, so make the next command rediscover them.
    if ((await runLine(words, context, connections)) === exitCodes.failed) await connections.close();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    context.stderr(`raft-client: ${error.message}\n`);
  }
}

/** Completes the last word: a command, a subcommand or a flag. */
function complete(line: string): [matches: string[], word: string] {
  const words = line.trimStart().split(/\s+/);
  const word = words.at(-1) ?? '';
  const [first = ''] = words;
  const { names, flags } = words.length > 1 ? (completions.commands[first] ?? completions) : completions;
  const all = word.startsWith('-')
    ? flags.map((flag) => `--${flag}`)
    : words.length === 1
      ? [...names, ...ownCommands]
      : names;
  return [all.filter((name) => name.startsWith(word)).map((name) => `${name} `), word];
}
