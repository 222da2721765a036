// SPDX-License-Identifier: Apache-2.0
// Runs deploy/compose behind a tunnel or CDN, whose part the test plays.
import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { visitThrough } from '../kubernetes/proxies/proxy-checks.ts';
import { buildLimitMs, composeInstallation, currentImage } from './compose-installation.ts';

const url = 'https://example.com/';

test(
  'requests from TRUSTED_PROXIES are served over HTTP, and each visitor has an address of their own',
  async () => {
    await using installation = await composeInstallation(await currentImage());
    const { env, port, httpPort, compose, shortlink } = installation;
    const overHttp = async (host: string, path: string, headers: Readonly<Record<string, string>> = {}) => {
      const sent = { host, 'x-forwarded-proto': 'https', ...headers };
      const request = get({ host: '127.0.0.1', port: httpPort, path, headers: sent, agent: false });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      return `${response.resume().statusCode} ${response.headers.location ?? ''}`.trim();
    };
    const start = async (proxies: string): Promise<void> => {
      env['TRUSTED_PROXIES'] = proxies;
      await compose('up', '--detach', '--wait');
      await eventually('Caddy', async () => (await overHttp('go', '/~ready').catch(() => '')) === '200', 120_000);
    };
    await start('private_ranges');
    await shortlink('link', 'create', url, '--code', 'hello');
    expect(await overHttp('go.test', '/hello')).toBe(`302 ${url}`);
    expect(await overHttp('localhost', '/')).toBe('302 /console/');
    expect(await overHttp('localhost', '/api/v1/cluster')).toBe('401');
    expect(await overHttp('go.test', '/hello', { 'x-forwarded-proto': 'http' })).toBe('308 https://go.test/hello');

    // One visitor exceeds the limit on unknown codes, although the entries before the proxy's own keep changing.
    const statuses = new Set<string>();
    for (let i = 0; i < 60; i++)
      statuses.add(await overHttp('go.test', `/unknown-${i}`, { 'x-forwarded-for': `198.18.${i}.1, 203.0.113.1` }));
    expect([...statuses]).toEqual(['404', '429']);
    const other = { 'x-forwarded-for': '198.51.100.1' };
    expect(await overHttp('go.test', '/unknown', other)).toBe('404');
    const trusted = getCACertificates();
    onTestFinished(() => setDefaultCACertificates(trusted));
    setDefaultCACertificates([await installation.rootCertificate()]);
    expect(await visitThrough({ port, token: '' }, 'https://go.test/unknown', other)).toMatchObject({ status: 404 });

    const yourls = `/yourls-api.php?action=version&signature=${await installation.adminToken()}`;
    expect(await overHttp('go.test', yourls)).toBe('404');
    env['API_COMPATIBILITY'] = 'yourls';
    await start('private_ranges');
    expect(await overHttp('go.test', yourls)).toBe('200');

    await start('192.0.2.0/24 2001:db8::/32');
    expect(await overHttp('go.test', '/hello')).toBe('308 https://go.test/hello');
  },
  buildLimitMs,
);
