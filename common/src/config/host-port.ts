// SPDX-License-Identifier: Apache-2.0

import { defined } from '../assert.ts';

export interface HostPort {
  /** The host name or IP address. An IPv6 address is stored without brackets. */
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port` or `[v6]:port`. Returns undefined if the text is invalid. */
export function parseHostPort(text: string): HostPort | undefined {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port > 65_535 ? undefined : { host, port };
}

/**
 * Parses an address that has already been validated, for example as part of the configuration.
 * @throws InvariantError if it is invalid
 */
export function checkedHostPort(text: string): HostPort {
  return defined(parseHostPort(text), `host:port in ${JSON.stringify(text)}`);
}

export function formatHostPort(address: HostPort): string {
  return address.host.includes(':') ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}

/** Returns whether the host means "all interfaces", which is valid for listening but not for connecting. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** The result of `os.networkInterfaces()`. */
type Interfaces = Readonly<Record<string, readonly { readonly family: string }[] | undefined>>;

/**
 * Returns the wildcard host for a dual-stack listener: `::`, or `0.0.0.0` on a machine without IPv6, where binding `::`
 * may fail.
 */
export function dualStackHost(interfaces: Interfaces): string {
  return hasFamily(interfaces, 'IPv6') ? '::' : '0.0.0.0';
}

/** Returns the loopback address: 127.0.0.1, or ::1 if no interface has an IPv4 address. */
export function loopbackAddress(interfaces: Interfaces): string {
  return hasFamily(interfaces, 'IPv4') || !hasFamily(interfaces, 'IPv6') ? '127.0.0.1' : '::1';
}

function hasFamily(interfaces: Interfaces, wanted: string): boolean {
  return Object.values(interfaces).some((all) => all?.some(({ family }) => family === wanted));
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.');
}
