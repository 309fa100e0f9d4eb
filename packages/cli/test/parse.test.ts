import { choice, completionsOf, integer, parseCommandLine, text, toggle, UsageError } from '@raft/cli/internal';
import type { Environment, Program } from '@raft/cli/internal';
import { describe, expect, it } from 'vitest';

const flags = {
  key: text('key', 'The key', { verbatim: true }),
  value: text('value', 'The value', { verbatim: true }),
  noSession: toggle('no-session', 'No retries'),
  tokenFile: text('token-file', 'The token'),
  timeout: integer('timeout', 'The timeout', { min: 1, max: 100, default: 5 }),
  output: choice('output', 'The format', ['text', 'json'], { default: 'text' }),
};
const { key, value, noSession, ...shared } = flags;
const program: Program = {
  name: 'raft-client',
  usage: 'COMMAND',
  describe: 'A client',
  groups: { Shared: shared },
  commands: {
    get: { usage: 'KEY', describe: 'Read a key', operands: [key] },
    set: { usage: 'KEY VALUE', describe: 'Write a key', operands: [key, value], flags: [noSession] },
  },
  commandFlag: text('op', 'The command'),
  envPrefix: 'RAFT_',
  sharedEnvOnly: true,
  epilogue: 'The end',
};

async function parse(args: readonly string[], env: Environment = {}): Promise<unknown> {
  const line = await parseCommandLine(program, args, env, '1.2.3');
  return typeof line === 'string' ? line : { command: line.command, ...line.read(flags) };
}

describe('keys and values are not interpreted', () => {
  const plain = ['007', '1e3', '0x10', '1.50', '-5', '-', '', '"q"', "'q'", ' a ', 'a=b\nc', 'true', 'help', 'a.b'];
  it.each(plain)('keeps %j unchanged in any position', async (given) => {
    for (const rest of [[given], ['--value', given], [`--value=${given}`], ['--', given]]) {
      expect(await parse(['set', 'k', ...rest])).toMatchObject({ value: given });
    }
  });

  it.each(['-x', '--help', '--', '--no-session', '-5a'])('accepts %j as a value after -- or =', async (given) => {
    expect(await parse(['set', 'k', '--', given])).toMatchObject({ value: given, noSession: false });
    expect(await parse(['set', 'k', `--value=${given}`])).toMatchObject({ value: given });
  });
});

describe('flag syntax', () => {
  it.each<[string, object]>([
    ['SET k --no-session v', { command: 'set', value: 'v', noSession: true }],
    ['set k --no-session yes', { value: 'yes', noSession: true }],
    ['set k v --no-session false', { noSession: false }],
    ['get k --no-session=off', { command: 'get' }],
    ['-op set -Key=k --value -5a', { command: 'set', key: 'k', value: '-5a' }],
    ['--op get set', { command: 'get', key: 'set' }],
    ['--timeout 007 get k --Token_File "f" --output JSON', { timeout: 7, tokenFile: 'f', output: 'json' }],
  ])('accepts %s', async (typed, expected) => {
    expect(await parse(typed.split(' '))).toMatchObject(expected);
  });

  it.each([
    ['get k --tokenFile f', 'unknown flag --tokenFile: did you mean --token-file?'],
    ['get k --no-timeout', 'unknown flag --no-timeout'],
    ['get k --key.a b', 'unknown flag --key.a'],
    ['get --_ k', 'unknown flag -_'],
    ['get k --$0=x', 'unknown flag --$0'],
    ['get k --get-yargs-completions', 'unknown flag --get-yargs-completions'],
    ['set k -5a', 'unknown flag -5: put -- before'],
    ['get k --token secret', 'use --token-file FILE, or the environment variable RAFT_TOKEN'],
    ['get --key --timeout 1', '--key needs a value'],
    ['get --key -- k', '--key needs a value'],
    ['get k --timeout 1e1', 'invalid --timeout "1e1": must be an integer from 1 to 100'],
    ['get k --timeout=', '--timeout is empty'],
    ['set k v --no-session --no-session', '--no-session was given 2 times'],
    ['--op get --op set k', '--op was given 2 times'],
    ['get k --no-session', 'get does not accept --no-session'],
  ])('rejects %s', async (typed, message) => {
    const result = parse(typed.split(' '));
    await expect(result).rejects.toBeInstanceOf(UsageError);
    await expect(result).rejects.toThrow(message);
  });

  it('reads shared flags from the environment, unless they are on the command line', async () => {
    const env = { RAFT_TIMEOUT: 'invalid', RAFT_OUTPUT: '"json"\r', RAFT_KEY: 'k' };
    expect(await parse(['get', '--timeout', '9'], env)).toMatchObject({ timeout: 9, output: 'json', key: undefined });
    await expect(parse(['get'], env)).rejects.toThrow('invalid RAFT_TIMEOUT "invalid"');
  });

  it.each(['version', 'version --anything', '-v', 'get k --version'])('prints the version for %s', async (typed) => {
    expect(await parse(typed.split(' '))).toBe('1.2.3');
  });
});

describe('help and completion', () => {
  it('lists commands, and grouped flags with their types and defaults', async () => {
    const help = await parse(['--help']);
    expect(help).toMatch(/^ {2}raft-client set KEY VALUE +Write a key$/m);
    expect(help).toMatch(/^Shared:\n.*\n {2}--timeout +The timeout +\[number\] \[default: 5\]$/m);
    expect(help).toContain('[choices: "text", "json"]');
    expect(help).not.toContain('--no-session');
  });

  it.each(['help set', 'set --help', 'set k v -h', '--op set --help'])('%s describes one command', async (typed) => {
    const help = await parse(typed.split(' '));
    expect(help).toMatch(/^raft-client set KEY VALUE \[options\]\n\nWrite a key\n/);
    expect(help).toMatch(/--no-session +No retries +\[boolean\]/);
  });

  it('completes only the flags that a command accepts', () => {
    const { names, commands } = completionsOf(program);
    expect(names).toEqual(['get', 'set', 'completion']);
    expect(commands['set']?.flags).toContain('no-session');
    expect(commands['get']?.flags).not.toContain('no-session');
  });
});
