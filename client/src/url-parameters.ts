// SPDX-License-Identifier: Apache-2.0
// Reads and writes query parameters. Everything else in a URL stays byte for byte, which `URLSearchParams` would not.
import { percentDecoded } from './codes.ts';

export function partsOf(url: string): {
  readonly path: string;
  readonly pairs: readonly string[];
  readonly fragment: string;
} {
  const [, path = '', query = '', fragment = ''] = /^([^?#]*)\??([^#]*)(.*)$/s.exec(url) ?? [];
  return { path, pairs: query === '' ? [] : query.split('&'), fragment };
}

export function withPairs(url: string, pairs: readonly string[]): string {
  const { path, fragment } = partsOf(url);
  return `${path}${pairs.length > 0 ? '?' : ''}${pairs.join('&')}${fragment}`;
}

export function nameOf(pair: string): string {
  return pair.replace(/=.*/s, '').toLowerCase();
}

export function parameterOf(url: string, name: string): string {
  const pair = partsOf(url).pairs.find((one) => nameOf(one) === name) ?? '';
  return percentDecoded(pair.slice(name.length + 1).replaceAll('+', ' '));
}

/** An empty value removes the parameter. Placeholders of advertising platforms, such as `{keyword}`, stay readable. */
export function withParameter(url: string, name: string, value: string): string {
  const { pairs } = partsOf(url);
  const at = pairs.findIndex((pair) => nameOf(pair) === name);
  const next = pairs.filter((pair) => nameOf(pair) !== name);
  const encoded = value.replaceAll(/[\s%&#+=,;]/g, encodeURIComponent);
  if (value !== '') next.splice(at === -1 ? next.length : at, 0, `${name}=${encoded}`);
  return withPairs(url, next);
}
