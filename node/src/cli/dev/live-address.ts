// SPDX-License-Identifier: Apache-2.0
// Enables the live port on `shortlink dev` nodes.
import { basename, dirname, resolve } from 'node:path';
import { formatHostPort, parseHostPort } from '@shortlink/common/config/host-port.ts';
import type { Config } from '../../config/options.ts';
import { indexOfDirectory } from './layout.ts';
import { firstTaken } from './taken-address.ts';

/** The HTTP API ports start at the base port plus 100, and the live ports at the base port plus 500. */
const offsetFromApi = 400;

export interface WithLive {
  readonly config: Config;
  /** Explains why the live port could not be enabled. */
  readonly warning: string | undefined;
}

/**
 * Sets `live.address` for a `shortlink dev` node that does not configure it. If the port is in use, this function
 * returns a warning instead of failing, because the user did not request this port.
 */
export async function withDevLive(config: Config, configFile: string | undefined): Promise<WithLive> {
  const address = configFile === undefined ? undefined : devLiveAddress(config, configFile);
  if (address === undefined) return { config, warning: undefined };
  const taken = await firstTaken([address]);
  if (taken !== undefined) {
    const warning = `${config.node.name} does not serve watches: ${address} ${taken.problem}, or set live.address`;
    return { config, warning };
  }
  return { config: { ...config, live: { ...config.live, address } }, warning: undefined };
}

/**
 * Returns the default live address. Returns undefined if this is not a `dev` node, or if `live.address` is already set
 * or disabled.
 */
function devLiveAddress({ node, data, live, ...listeners }: Config, configFile: string): string | undefined {
  const directory = dirname(resolve(configFile));
  const isDevNode =
    data.dir === directory && node.name === basename(directory) && indexOfDirectory(node.name) !== undefined;
  const api = parseHostPort(listeners.api.address);
  if (!isDevNode || live.address !== undefined || api === undefined || api.port === 0) return undefined;
  const port = api.port + offsetFromApi;
  const own = (['redirect', 'grpc', 'peer', 'ops'] as const).map((name) => listeners[name].address);
  const isUsed = [...own, listeners.api.tlsAddress, listeners.grpc.tlsAddress, live.tlsAddress].some(
    (address) => parseHostPort(address)?.port === port,
  );
  return isUsed || port > 65_535 ? undefined : formatHostPort({ host: api.host, port });
}
