// SPDX-License-Identifier: Apache-2.0
// Selects a proxy from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, following the Go rules that kubectl uses
// (golang.org/x/net/http/httpproxy).
import { BlockList, isIP } from 'node:net';
import { isLoopback, parseHostPort } from '@shortlink/common/config/host-port.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the proxy URL for a server, or undefined for a direct connection. */
export function environmentProxy(server: string, env: Environment): string | undefined {
  const { protocol, hostname, port } = new URL(server);
  const scheme = protocol.slice(0, -1);
  const proxy = valueOf(env, `${scheme}_proxy`);
  const host = hostname.replace(/^\[|\]$/g, '');
  if (proxy === undefined || isLoopback(host)) return undefined;
  const target = { host, port: Number(port === '' ? { http: 80, https: 443 }[scheme] : port) };
  const exceptions = (valueOf(env, 'no_proxy') ?? '').split(',').map((one) => one.trim().toLowerCase());
  if (exceptions.some((one) => one !== '' && matches(one, target))) return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

function valueOf(env: Environment, name: string): string | undefined {
  return [env[name], env[name.toUpperCase()]].find((value) => value !== undefined && value !== '');
}

/**
 * Matches one NO_PROXY entry: `*`, a CIDR range such as `10.0.0.0/8`, or an IP address or domain with an optional port.
 */
function matches(exception: string, { host, port }: { readonly host: string; readonly port: number }): boolean {
  if (exception === '*') return true;
  const [network = '', bits] = exception.split('/');
  if (bits !== undefined) return isWithin(host, { network, bits: Number(bits) });
  const [, subdomainsOnly, rest = ''] = /^(\*?\.)?(.*)$/.exec(exception) ?? [];
  const given = parseHostPort(rest) ?? { host: rest, port };
  if (given.port !== port) return false;
  if (isIP(host) !== 0) return isIP(given.host) !== 0 && isWithin(host, { network: given.host, bits: 128 });
  return host.endsWith(`.${given.host}`) || (subdomainsOnly === undefined && host === given.host);
}

function isWithin(host: string, { network, bits }: { readonly network: string; readonly bits: number }): boolean {
  const families = [isIP(host), isIP(network)];
  if (families.includes(0) || families[0] !== families[1]) return false;
  const family = families[0] === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(network, family === 'ipv4' ? Math.min(bits, 32) : bits, family);
  return list.check(host, family);
}
