// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { codeOfShortUrl } from './short-urls.ts';

const hosts = {
  publicUrl: 'http://localhost:7400',
  domains: [
    { name: 'default', aliases: [], formerHosts: ['old.example'] },
    { name: 'xn--bcher-kva.example', aliases: ['go'] },
  ],
  retiredHosts: [{ host: 'www.gone.example', domain: 'gone.example' }],
};

it.each([
  ['http://localhost:7400/menu?qr', 'menu'],
  [' HTTPS://Old.Example./caf%C3%A9/#top ', 'café'],
  ['bücher.example/a/b+', 'a/b@xn--bcher-kva.example'],
  ['www.gone.example/menu', 'menu@gone.example'],
])('reads %j as the code %s', (text, code) => {
  expect(codeOfShortUrl(text, hosts)).toBe(code);
});

it.each([
  'localhost:3000/menu',
  'other.example/menu',
  'old.example/',
  'old.example/a%40go',
  '/go/menu',
  'default/menu',
  '',
])('finds no code in %j', (text) => {
  expect(codeOfShortUrl(text, hosts)).toBeUndefined();
});
