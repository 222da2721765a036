// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { ServedHosts } from './served-hosts.ts';

test('configured hosts match regardless of case, trailing dot, Punycode, port and path', () => {
  const hosts = new ServedHosts({ publicUrl: 'https://Go.Example.com:8443/s/', ownHosts: ['bücher.example:80'] });
  const known = ['go.example.com', 'GO.example.com.', 'xn--bcher-kva.example'];
  const unknown = ['', 'example.com', 'a.go.example.com', 'go.example.com@other.example'];
  expect([...known, ...unknown].filter((host) => hosts.has(host))).toEqual(known);
});

test('domains and aliases count as served hosts until they are removed, but the name "default" never does', () => {
  const hosts = new ServedHosts({ publicUrl: '', ownHosts: [] });
  const matching = (): string[] => ['', 'default', 'a.example', 'www.a.example'].filter((host) => hosts.has(host));
  hosts.update([
    { name: 'default', aliases: [] },
    { name: 'a.example', aliases: ['www.a.example'] },
  ]);
  expect(matching()).toEqual(['a.example', 'www.a.example']);
  hosts.update(undefined);
  expect(matching()).toEqual([]);
});
