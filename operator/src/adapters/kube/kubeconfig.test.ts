// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { systemClock } from '../system-clock.ts';
import { connectKube } from './connect.ts';
import { KubeConnection } from './connection.ts';
import { loadKubeconfig } from './kubeconfig.ts';
import { json, startServer } from './testing/scripted-server.ts';

const directory = mkdtempSync(join(tmpdir(), 'kubeconfig-'));
const at = (name: string) => join(directory, name);
afterAll(() => rmSync(directory, { recursive: true }));

function write(name: string, content: object | string): string {
  writeFileSync(at(name), typeof content === 'string' ? content : JSON.stringify(content));
  return at(name);
}

/** Returns a kubeconfig with one context. The cluster and user names are the same for every context. */
function configOf(context: string, { cluster = {}, user = {} }: { cluster?: object; user?: object } = {}): object {
  return {
    clusters: [{ name: 'c', cluster: { server: `https://${context}.example`, ...cluster } }],
    users: [{ name: 'u', user: { token: context, ...user } }],
    contexts: [{ name: context, context: { cluster: 'c', user: 'u', namespace: context } }],
    'current-context': context,
  };
}

const listed = (...names: string[]): void => void vi.stubEnv('KUBECONFIG', names.map(at).join(delimiter));
const headersOf = async (config = loadKubeconfig()) => (await new KubeConnection(config).target()).headers;

beforeEach(() => vi.stubEnv('HOME', directory));
afterEach(() => void vi.unstubAllEnvs());

// The expectations match the output of `kubectl config view --raw` and `kubectl config current-context` for the same
// files.
describe('merging kubeconfig files', () => {
  test('if several files define the same entry, the whole entry is taken from the first file', async () => {
    write('staging', configOf('staging'));
    write('prod', configOf('prod', { cluster: { 'tls-server-name': 'other' } }));
    listed('staging', 'prod');
    const config = loadKubeconfig();
    expect(config.getCurrentContext()).toBe('staging');
    expect(config.getCurrentCluster()).toMatchObject({ server: 'https://staging.example' });
    expect(config.getCurrentCluster()?.tlsServerName).toBeUndefined();
    expect(await headersOf(config)).toEqual({ Authorization: 'Bearer staging' });
    listed('prod', 'staging');
    expect(loadKubeconfig().getCurrentContext()).toBe('prod');
  });

  test("if two files define the same cluster name, a context in the second file uses the first file's cluster", () => {
    write('staging', configOf('staging'));
    write('prod', configOf('prod'));
    listed('staging', 'prod');
    const config = loadKubeconfig({ context: 'prod' });
    expect(config.getContextObject('prod')?.namespace).toBe('prod');
    expect(config.getCurrentCluster()?.server).toBe('https://staging.example');
  });

  test('missing and empty files are ignored', () => {
    write('empty', '');
    write('prod', configOf('prod'));
    vi.stubEnv('KUBECONFIG', ['', at('missing'), at('empty'), at('prod'), ''].join(delimiter));
    expect(loadKubeconfig().getCurrentContext()).toBe('prod');
  });

  test('relative paths are resolved against the directory of the file that contains them', () => {
    mkdirSync(at('sub'), { recursive: true });
    const user = { 'client-certificate': 'me.crt', 'client-key': '/me.key', exec: { command: './login' } };
    write('sub/config', configOf('here', { cluster: { 'certificate-authority': 'ca.crt' }, user }));
    listed('sub/config');
    const config = loadKubeconfig();
    expect(config.getCurrentCluster()?.caFile).toBe(at('sub/ca.crt'));
    expect(config.getCurrentUser()).toMatchObject({
      certFile: at('sub/me.crt'),
      keyFile: '/me.key',
      exec: { command: at('sub/login') },
    });
  });
});

test('uses the proxy from environment variables unless the cluster entry sets proxy-url', () => {
  vi.stubEnv('HTTPS_PROXY', 'http://proxy.example:3128');
  vi.stubEnv('NO_PROXY', '');
  const proxyOf = (cluster?: object) => {
    const file = write('proxied', configOf('here', cluster === undefined ? {} : { cluster }));
    return loadKubeconfig({ file }).getCurrentCluster()?.proxyUrl;
  };
  expect(proxyOf()).toBe('http://proxy.example:3128');
  expect(proxyOf({ 'proxy-url': 'socks5://own.example:1080' })).toBe('socks5://own.example:1080');
});

test('reads ~/.kube/config if KUBECONFIG is not set', () => {
  vi.stubEnv('KUBECONFIG', '');
  mkdirSync(at('.kube'), { recursive: true });
  write('.kube/config', configOf('home'));
  expect(loadKubeconfig().getCurrentContext()).toBe('home');
});

test('ignores an invalid cluster entry that the current context does not use', () => {
  const config = {
    ...configOf('here'),
    clusters: [
      { name: 'x', cluster: {} },
      { name: 'c', cluster: { server: 'https://a' } },
    ],
  };
  expect(loadKubeconfig({ file: write('partly', config) }).getCurrentCluster()?.server).toBe('https://a');
});

describe('loadKubeconfig errors', () => {
  const rejected: readonly (readonly [string, () => unknown, string])[] = [
    [
      'an explicitly specified file that does not exist',
      () => loadKubeconfig({ file: at('missing') }),
      'missing cannot be read: ENOENT',
    ],
    ['invalid YAML', () => loadKubeconfig({ file: write('broken', 'clusters: [') }), 'broken cannot be read: '],
    ['a plain-text file', () => loadKubeconfig({ file: write('text', 'hello') }), 'text is not a kubeconfig file'],
    [
      'an unknown context',
      () => loadKubeconfig({ file: write('a', configOf('a')), context: 'b' }),
      'context b not found; available contexts: a',
    ],
    [
      'a file that defines the same name twice',
      () => loadKubeconfig({ file: write('twice', { ...configOf('a'), users: [{ name: 'u' }, { name: 'u' }] }) }),
      'twice has two users named u',
    ],
    [
      'a file without a current context',
      () => loadKubeconfig({ file: write('none', {}) }),
      'kubectl config use-context',
    ],
    [
      'an invalid server URL',
      () => loadKubeconfig({ file: write('a', configOf('a', { cluster: { server: 'https://a b' } })) }),
      'context a has an invalid server URL: https://a b',
    ],
    [
      'a cluster without a server',
      () => loadKubeconfig({ file: write('a', configOf('a', { cluster: { server: '' } })) }),
      'the cluster of context a has no server',
    ],
    [
      'group impersonation without user impersonation',
      () => loadKubeconfig({ file: write('a', configOf('a', { user: { 'as-groups': ['admins'] } })) }),
      'which require "as"',
    ],
  ];
  test.each(rejected)('gives an actionable error for %s', (_what, load, why) => {
    expect(load).toThrow(why);
  });

  test('reports invalid YAML without quoting the file, which may contain credentials', () => {
    const file = write('broken', 'users: [{name: u, user: {token: secret-token');
    expect(() => loadKubeconfig({ file })).toThrow(
      expect.objectContaining({ message: expect.not.stringMatching(/secret|\n/) }),
    );
  });

  test('gives an actionable error if KUBECONFIG lists only missing files', () => {
    listed('missing', 'gone');
    expect(() => loadKubeconfig()).toThrow(`file ${at('missing')} or ${at('gone')} not found; set KUBECONFIG`);
  });
});

describe('a kubeconfig user', () => {
  test('may have a `tokenFile` field, which takes precedence over `token`', async () => {
    write('token', 'from-file\n');
    const file = write('with-file', configOf('here', { user: { tokenFile: 'token' } }));
    expect(await headersOf(loadKubeconfig({ file }))).toEqual({ Authorization: 'Bearer from-file' });
    const missing = write('without-file', configOf('here', { user: { tokenFile: 'gone' } }));
    expect(await headersOf(loadKubeconfig({ file: missing }))).toEqual({ Authorization: 'Bearer here' });
  });

  const user = {
    as: 'jörg',
    'as-uid': '7',
    'as-groups': ['a,b', 'c'],
    'as-user-extra': { 'example.com/scopes (new)': ['read', 'write'] },
  };

  test('may impersonate another user in requests and port forwarding', async () => {
    const server = await startServer((_request, response) => json(response, 403, {}));
    const file = write('as', configOf('here', { cluster: { server: server.url }, user }));
    const config = loadKubeconfig({ file });
    const kube = connectKube({ config, clock: systemClock, metrics: server.metrics, userAgent: 'test' });
    const stopping = new AbortController();
    const pods = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
    const pod = { namespace: 'a', name: 'b' };
    await expect(kube.api.get(pods, pod, stopping.signal)).rejects.toMatchObject({ status: 403 });
    const { address } = await kube.pods.forward(pod, 8082, stopping.signal);
    await expect(fetch(`http://${address}/`)).rejects.toThrow('fetch failed');
    stopping.abort();
    kube.close();
    await server.close();
    const headers = {
      'impersonate-user': [Buffer.from('jörg').toString('latin1')],
      'impersonate-uid': ['7'],
      'impersonate-group': ['a,b', 'c'],
      'impersonate-extra-example.com%2fscopes%20%28new%29': ['read', 'write'],
    };
    expect(server.received.map(({ url }) => url.pathname)).toEqual([
      '/api/v1/namespaces/a/pods/b',
      '/api/v1/namespaces/a/pods/b/portforward',
    ]);
    for (const one of server.received) expect(one.headersDistinct).toMatchObject(headers);
    // Like kubectl, the client sends no credentials without TLS.
    for (const one of server.received) expect(one.headers.authorization).toBeUndefined();
  });
});
