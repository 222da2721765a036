// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { environmentProxy } from './environment-proxy.ts';

const proxy = 'http://proxy.example:3128';

describe('environmentProxy', () => {
  it.each([
    ['HTTPS_PROXY', 'https://api.example', proxy],
    ['https_proxy', 'https://api.example', proxy],
    ['HTTP_PROXY', 'http://api.example', proxy],
    ['HTTP_PROXY', 'https://api.example', undefined],
    ['HTTPS_PROXY', 'https://127.0.0.1:6443', undefined],
    ['HTTPS_PROXY', 'https://[::1]:6443', undefined],
    ['HTTPS_PROXY', 'https://localhost:6443', undefined],
  ])('with %s set, the proxy for %s is %s', (name, server, expected) => {
    expect(environmentProxy(server, { [name]: proxy })).toBe(expected);
  });

  it('accepts a proxy URL without a scheme', () => {
    expect(environmentProxy('https://api.example', { HTTPS_PROXY: 'proxy.example:3128' })).toBe(proxy);
  });

  it.each<[string, string, boolean]>([
    ['*', 'https://api.example', true],
    ['api.example', 'https://api.example', true],
    ['example', 'https://api.example', true],
    ['.api.example', 'https://api.example', false],
    ['*.example', 'https://api.example', true],
    ['ample', 'https://api.example', false],
    ['other, API.example ', 'https://api.example', true],
    ['api.example:443', 'https://api.example', true],
    ['api.example:6443', 'https://api.example', false],
    ['10.0.0.0/8', 'https://10.1.2.3:6443', true],
    ['10.0.0.0/8', 'https://11.1.2.3:6443', false],
    ['10.1.2.3', 'https://10.1.2.3:6443', true],
    ['10.1.2.3:443', 'https://10.1.2.3:6443', false],
    ['2001:db8::/32', 'https://[2001:db8::1]:6443', true],
    ['2001:db8::1', 'https://[2001:db8::1]:6443', true],
    ['[2001:db8::1]:443', 'https://[2001:db8::1]:6443', false],
    ['1', 'https://10.0.0.1', false],
    [',', 'https://api.example', false],
  ])('with NO_PROXY=%s, decides whether %s bypasses the proxy (expected: %s)', (exceptions, server, isBypassed) => {
    const env = { HTTPS_PROXY: proxy, NO_PROXY: exceptions };
    expect(environmentProxy(server, env)).toBe(isBypassed ? undefined : proxy);
  });
});
