import { InvalidArgumentError } from '@raft/core';
import { checkSettings } from '@raft/core/internal';
import type { NodeSettings } from '@raft/core';
import type { ConfigureRequest } from '../flags/configure-request.js';
import { settingNames } from '../flags/configure-request.js';
import type { CommonOptions } from '../flags/options.js';
import { exitCodeOfServers, serverFailure } from '../output/exit-codes.js';
import type { ServerFailure } from '../output/exit-codes.js';
import { table } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { addressesOf } from './administer.js';
import type { AdministeredCluster } from './administer.js';

type ConfigureResponse = { readonly address: string } & ({ readonly settings: NodeSettings } | ServerFailure);

/**
 * Changes settings on one or all servers and shows the resulting values. First reads the settings of every reachable
 * server. If any would reject the changes, throws {@link InvalidArgumentError} without changing anything.
 */
export async function configure(
  { server, changes }: ConfigureRequest,
  client: AdministeredCluster,
  options: CommonOptions,
): Promise<Result> {
  const asked = await addressesOf(server, client, options);
  const configureAll = (given: ConfigureRequest['changes']): Promise<ConfigureResponse[]> =>
    Promise.all(asked.map(async (address) => configureOne(address, given, client)));
  let responses = await configureAll({});
  if (Object.keys(changes).length > 0) {
    for (const response of responses) if ('settings' in response) checkChanges(response, changes);
    responses = await configureAll(changes);
  }
  const json = { servers: responses, holdsUntil: 'restart' };
  return result(options, describe(responses), json, exitCodeOfServers(responses));
}

async function configureOne(
  address: string,
  changes: ConfigureRequest['changes'],
  client: AdministeredCluster,
): Promise<ConfigureResponse> {
  try {
    return { address, settings: await client.configure(address, changes) };
  } catch (error) {
    const failure = serverFailure(error);
    // A request without changes only reads the settings.
    return { address, ...(Object.keys(changes).length > 0 && failure), error: withSettingNames(failure.error) };
  }
}

function checkChanges(
  { address, settings }: Extract<ConfigureResponse, { settings: unknown }>,
  changes: ConfigureRequest['changes'],
): void {
  try {
    checkSettings(settings, changes);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new InvalidArgumentError(`${withSettingNames(error.message)} (${address}); nothing was changed`);
  }
}

/** Replaces option names in a message with their command-line names. */
function withSettingNames(message: string): string {
  return Object.entries(settingNames).reduce((text, [name, option]) => text.replaceAll(option, name), message);
}

function describe(responses: readonly ConfigureResponse[]): string {
  const known = responses.flatMap((response) => ('settings' in response ? [response] : []));
  const rows = Object.entries(settingNames).map(([name, key]) => [
    name,
    ...known.map(({ settings }) => shown(settings[key])),
  ]);
  const lines = known.length === 0 ? [] : table([['SETTING', ...known.map(({ address }) => address)], ...rows]);
  for (const response of responses) {
    if (!('error' in response)) continue;
    lines.push(`${response.address} ${response.maybeDone ? 'may have been' : 'was not'} changed: ${response.error}`);
  }
  if (known.length > 0) lines.push('changes last until a server restarts and reverts to its flags');
  return `${lines.join('\n')}\n`;
}

const shown = (value: NodeSettings[keyof NodeSettings]): string =>
  typeof value === 'number' ? String(value) : `${value.min}-${value.max}`;
