// SPDX-License-Identifier: Apache-2.0
// Validates the names and addresses in options such as `node.name` and `cluster.initialNodes`.
import { isIP } from 'node:net';
import { isWildcard, parseHostPort } from '@shortlink/common/config/host-port.ts';

export interface NamedAddress {
  readonly name: string;
  /** host:port of the node's peer listener. */
  readonly address: string;
}

/** Parses `name=host:port`. Returns undefined if the text is invalid. */
export function parseNamedAddress(text: string): NamedAddress | undefined {
  const at = text.indexOf('=');
  const name = text.slice(0, Math.max(at, 0));
  const address = text.slice(at + 1);
  return isNodeName(name) && isReachable(address) ? { name, address } : undefined;
}

/** Node names follow DNS rules, because pods, directories and labels are named after nodes. */
export function isNodeName(text: string): boolean {
  return /^[a-z0-9](?:[a-z0-9.-]{0,61}[a-z0-9])?$/.test(text);
}

function isReachable(text: string): boolean {
  const address = parseHostPort(text);
  return address !== undefined && address.port > 0 && !isWildcard(address.host);
}

export function checkListenAddress(text: string): string | undefined {
  return parseHostPort(text) === undefined ? 'not a valid host:port address' : undefined;
}

/** Also accepts an empty string, which disables the listener. */
export function checkOptionalAddress(text: string): string | undefined {
  return text === '' ? undefined : checkListenAddress(text);
}

export function checkReachableAddress(text: string): string | undefined {
  return isReachable(text) ? undefined : 'not a host:port address that other nodes can connect to';
}

export function checkNamedAddress(text: string): string | undefined {
  return parseNamedAddress(text) === undefined
    ? 'not name=host:port with an address that other nodes can connect to'
    : undefined;
}

export function checkNodeName(text: string): string | undefined {
  return isNodeName(text)
    ? undefined
    : 'not a valid name: use 1 to 63 characters (a-z, 0-9, . and -), starting and ending with a letter or digit';
}

export function checkAddressRange(text: string): string | undefined {
  const [, address = '', prefix = '0'] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const version = isIP(address);
  const isValid = version !== 0 && Number(prefix) <= (version === 4 ? 32 : 128);
  return isValid ? undefined : 'not an IP address or a CIDR range such as 10.0.0.0/8';
}
