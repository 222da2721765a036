// SPDX-License-Identifier: Apache-2.0
import { networkInterfaces } from 'node:os';
import { formatHostPort, dualStackHost, loopbackAddress } from '@shortlink/common/config/host-port.ts';
import { formatProblem } from '@shortlink/common/config/options.ts';
import { describe, expect, test } from 'vitest';
import { ownHostSet } from '../services/links/fields/allowed-urls.ts';
import { loadConfig, variableOf } from './load.ts';
import type { ConfigSources } from './load.ts';
import { options } from './options.ts';
import type { Config } from './options.ts';

const needed = ['--node.name', 'a', '--data.dir', '/data', '--cluster.initialNodes', 'a=127.0.0.1:8083'];

function load(sources: { argv?: readonly string[]; env?: ConfigSources['env']; yaml?: string }) {
  const file =
    sources.yaml === undefined ? undefined : { name: 'config.yaml', directory: '/etc/sl', text: sources.yaml };
  return loadConfig({ argv: sources.argv ?? needed, env: sources.env ?? {}, file });
}

function accepted(sources: Parameters<typeof load>[0]): Config {
  const loaded = load(sources);
  if ('problems' in loaded) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.config;
}

function problems(sources: Parameters<typeof load>[0]): string[] {
  const loaded = load(sources);
  return 'problems' in loaded ? loaded.problems.map(formatProblem) : [];
}

describe('sources', () => {
  test('flags override environment variables, which override the file, which overrides the defaults', () => {
    const yaml = 'redirect: { status: 301, threads: 3, maxAgeSeconds: 9 }';
    const env = { SHORTLINK_REDIRECT_STATUS: '307', SHORTLINK_REDIRECT_THREADS: '2' };
    const config = accepted({ argv: [...needed, '--redirect.status=308'], env, yaml });
    expect(config.redirect).toMatchObject({ status: 308, threads: 2, maxAgeSeconds: 9, maxConnections: 10_000 });
  });

  test('every option has its own distinct environment variable', () => {
    const names = Object.keys(options);
    expect(new Set(names.map(variableOf)).size).toBe(names.length);
    expect(variableOf('redirect.maxAgeSeconds')).toBe('SHORTLINK_REDIRECT_MAX_AGE_SECONDS');
  });

  test('a boolean flag needs no value, but other flags require one', () => {
    expect(accepted({ argv: [...needed, '--links.reuseDeadCodes'] }).links.reuseDeadCodes).toBe(true);
    expect(problems({ argv: [...needed, '--log.level'] })).toEqual(['log.level (from --log.level): requires a value']);
  });

  test('durations and sizes accept units, and list options accept comma-separated values or YAML lists', () => {
    const config = accepted({
      env: { SHORTLINK_IDEMPOTENCY_WINDOW_MS: '2h', SHORTLINK_LINKS_OWN_HOSTS: 's.example, s.example:8080' },
      yaml: 'rocksdb: { cacheBytes: 1GiB }\nlinks: { schemes: [https] }',
    });
    expect(config.idempotency.windowMs).toBe(7_200_000);
    expect(config.rocksdb.cacheBytes).toBe(2 ** 30);
    expect(config.links).toMatchObject({ schemes: ['https'], ownHosts: ['s.example', 's.example:8080'] });
  });

  test('Kubernetes Service variables are not mistaken for options', () => {
    const loaded = load({
      env: { SHORTLINK_REDIRECT_PORT_8080_TCP_ADDR: '10.0.0.1', SHORTLINK_PORT: 'tcp://x', SHORTLINK_LGO_LEVEL: 'x' },
    });
    expect('warnings' in loaded && loaded.warnings).toEqual([
      'ignoring environment variable SHORTLINK_LGO_LEVEL: unknown option',
    ]);
  });

  test("resolves a relative path against the config file's directory, unless the path comes from a flag", () => {
    const config = accepted({ argv: needed.with(3, 'data'), yaml: 'auth: { tokensFile: tokens.yaml }' });
    expect(config.data.dir).toBe('data');
    expect(config.auth.tokensFile).toBe('/etc/sl/tokens.yaml');
  });

  test('a file URL may be relative only in the config file', () => {
    const urlOf = (yaml: string): string => accepted({ yaml: `objectStore: { url: "${yaml}" }` }).objectStore.url;
    expect(urlOf('file:../objects')).toBe('file:///etc/objects');
    expect(urlOf('file:objects')).toBe('file:///etc/sl/objects');
    expect(urlOf('file:///var/objects')).toBe('file:///var/objects');
    expect(urlOf('s3://bucket/prefix')).toBe('s3://bucket/prefix');
    expect(problems({ env: { SHORTLINK_OBJECT_STORE_URL: 'file:objects' } })[0]).toContain('file:///FOLDER');
  });

  test('the loaded config is frozen', () => {
    expect(Object.isFrozen(accepted({}).redirect)).toBe(true);
  });
});

describe('configuration errors', () => {
  test('are all reported at once, each with its source', () => {
    const found = problems({
      argv: ['--redirect.sttaus', '302', '--data.dir', ''],
      env: { SHORTLINK_RAFT_TICK_MS: 'soon' },
      yaml: 'log: { level: loud }\nshards: { replicas: 9 }\nraft: { electionTicks: 3, heartbeatTicks: 3 }',
    });
    expect(found.map((line) => line.split(':')[0])).toEqual([
      'redirect.sttaus (from --redirect.sttaus)',
      'node.name',
      'data.dir (from --data.dir)',
      'shards.replicas (from config.yaml',
      'raft.tickMs (from SHORTLINK_RAFT_TICK_MS)',
      'log.level (from config.yaml',
      'raft.electionTicks',
    ]);
    expect(found[0]).toContain('did you mean redirect.status?');
  });

  test('invalid YAML is reported with the file name and line number', () => {
    expect(problems({ yaml: 'a: [1' })[0]).toMatch(/^config\.yaml: .* line 1/);
    expect(problems({ yaml: '- a' })).toEqual(['config.yaml: must be a mapping of option names to values']);
  });

  test('YAML aliases, deep nesting and malformed file URLs are rejected', () => {
    for (const yaml of ['log: &x { level: info }\nraft: *x', 'log: *x', '['.repeat(100_000)])
      expect(problems({ yaml })[0], yaml.slice(0, 40)).toMatch(/^config\.yaml: /);
    expect(problems({ yaml: String.raw`objectStore: { url: 'file:\\a:b' }` })[0]).toMatch(/^objectStore\.url /);
  });

  test('option limits are enforced, such as the one-minute minimum idempotency window', () => {
    expect(problems({ env: { SHORTLINK_IDEMPOTENCY_WINDOW_MS: '59999' } })[0]).toContain('"59999" must be at least 1m');
  });

  test('two listeners cannot share a port, even if one of them listens on a wildcard address', () => {
    const found = problems({ argv: [...needed, '--api.address', '127.0.0.1:8080'] });
    expect(found).toEqual(['api.address: uses the same port as redirect.address']);
  });

  test('a node that is not an initial node requires cluster.join', () => {
    const found = problems({ argv: ['--node.name', 'b', '--data.dir', '/d', '--peer.advertise', 'b:8083'] });
    expect(found).toHaveLength(1);
    expect(found[0]).toMatch(/^cluster\.join: is required/);
  });

  test('an invalid option does not also cause errors for the options that depend on it', () => {
    const found = problems({ argv: ['--node.name', 'a', '--data.dir', '/d', '--cluster.initialNodes', 'nonsense'] });
    expect(found.map((line) => line.split(' ')[0])).toEqual(['cluster.initialNodes']);
  });

  test('mutual TLS requires all three files', () => {
    const found = problems({ argv: [...needed, '--tls.peer.caFile', 'ca.pem'] });
    expect(found.map((line) => line.split(':')[0])).toEqual(['tls.peer.certFile', 'tls.peer.keyFile']);
    expect(problems({ argv: [...needed, '--tls.peer.allowedNames=a.example'] })).toEqual([
      expect.stringContaining('requires tls.peer'),
    ]);
  });
});

describe('the TLS ports of the APIs', () => {
  const files = ['--tls.api.certFile', 'cert.pem', '--tls.api.keyFile', 'key.pem'];
  const tokens = ['--auth.adminTokenFile', 'token'];

  test('are disabled by default, and require a certificate and key when enabled', () => {
    expect(accepted({})).toMatchObject({ api: { tlsAddress: '' }, grpc: { tlsAddress: '' } });
    const open = [...needed, '--grpc.tlsAddress', '127.0.0.1:8085'];
    expect(accepted({ argv: [...open, ...files] }).grpc.tlsAddress).toBe('127.0.0.1:8085');
    expect(problems({ argv: open })).toEqual([
      'tls.api.certFile: is required by grpc.tlsAddress',
      'tls.api.keyFile: is required by grpc.tlsAddress',
    ]);
  });

  test('are required if an API certificate is configured', () => {
    const found = problems({ argv: [...needed, ...files] });
    expect(found).toHaveLength(2);
    expect(found[0]).toMatch(
      /^tls\.api\.certFile: has no effect without a TLS listener: set api\.tlsAddress, grpc\.tlsAddress, live\.tlsAddress or resp/,
    );
  });

  test('must not share a port with another listener, and require tokens if other machines can reach them', () => {
    const open = (address: string): string[] => [...needed, ...files, '--api.tlsAddress', address];
    expect(problems({ argv: open('127.0.0.1:8081') })).toEqual(['api.tlsAddress: uses the same port as api.address']);
    expect(problems({ argv: open('0.0.0.0:8084') })[0]).toMatch(/^api\.tlsAddress: .* set auth\.tokensFile/);
    expect(problems({ argv: [...open('0.0.0.0:8084'), ...tokens] })).toEqual([]);
    expect(problems({ argv: open('8084') })).toEqual([
      'api.tlsAddress (from --api.tlsAddress): "8084" is not a valid host:port address',
    ]);
  });
});

describe('the live listener', () => {
  test('is disabled unless it has an address', () => {
    expect(accepted({}).live).toEqual({ address: undefined, tlsAddress: '', publicUrl: '', origins: ['*'] });
    expect(accepted({ argv: [...needed, '--live.address', '127.0.0.1:8084'] }).live.address).toBe('127.0.0.1:8084');
    expect(accepted({ argv: [...needed, '--live.address='] }).live.address).toBe('');
  });

  test.each(['https://*', 'https://*.com', 'https://*example.com'])('rejects the origin %s', (origin) => {
    expect(problems({ argv: [...needed, `--live.origins=${origin},https://*.example.org`] })).toEqual([
      expect.stringContaining('wildcard only for subdomains'),
    ]);
  });

  test('accepts only valid origins, without a path', () => {
    const origins = (...all: string[]): string[] => [...needed, ...all.map((one) => `--live.origins=${one}`)];
    expect(accepted({ argv: origins('https://a.example', 'http://b:8000') }).live.origins).toHaveLength(2);
    for (const wrong of ['a.example', 'https://a.example/', 'https://A.example', 'ftp://a.example', 'null'])
      expect(problems({ argv: origins(wrong) })[0]).toMatch(/must be \* or an origin/);
  });

  test('requires its own port, and requires tokens if it is reachable from other machines', () => {
    const open = (address: string): string[] => [...needed, '--live.address', address];
    expect(problems({ argv: open('127.0.0.1:8081') })).toEqual(['live.address: uses the same port as api.address']);
    expect(problems({ argv: open('0.0.0.0:8084') })[0]).toMatch(
      /^live\.address: 0\.0\.0\.0:8084 is reachable .* set auth\.tokensFile/,
    );
    expect(problems({ argv: [...needed, '--live.tlsAddress', '127.0.0.1:8084'] })).toEqual([
      'tls.api.certFile: is required by live.tlsAddress',
      'tls.api.keyFile: is required by live.tlsAddress',
    ]);
  });
});

describe('an object store', () => {
  const withStore = (...more: string[]): string[] => [...needed, '--objectStore.url', 's3://chunks/a', ...more];

  test('is disabled by default', () => {
    expect(accepted({}).objectStore).toMatchObject({ url: '', endpoint: '', region: '', pathStyle: 'auto' });
  });

  test('is configured by a URL and connection options', () => {
    const yaml = 'objectStore: { pathStyle: true, credentialsFile: keys }';
    const config = accepted({ argv: withStore('--objectStore.endpoint', 'http://127.0.0.1:9000'), yaml });
    expect(config.objectStore).toEqual({
      url: 's3://chunks/a',
      endpoint: 'http://127.0.0.1:9000',
      region: '',
      pathStyle: 'true',
      credentialsFile: '/etc/sl/keys',
    });
  });

  test('is rejected if one of its options is invalid', () => {
    const found = (...argv: string[]): string => problems({ argv }).join('\n');
    expect(found(...needed, '--objectStore.url', 'http://chunks')).toContain('s3://BUCKET');
    expect(found(...withStore('--objectStore.endpoint', '127.0.0.1:9000'))).toContain('not http://host:port');
    expect(found(...withStore('--objectStore.endpoint', 'http://x/bucket'))).toContain('not http://host:port');
    expect(found(...withStore('--objectStore.region', 'Europe!'))).toContain('eu-central-1');
    expect(found(...withStore('--objectStore.pathStyle', 'yes'))).toContain('auto, true, false');
  });

  test('rejects S3-specific options unless objectStore.url is an s3:// URL', () => {
    for (const url of ['file:///var/objects', '']) {
      const argv = [...needed, '--objectStore.url', url, '--objectStore.region', 'eu-central-1'];
      expect(problems({ argv })).toEqual([expect.stringMatching(/^objectStore\.region: .*s3:\/\/BUCKET/)]);
    }
  });
});

describe('the hot tier limit', () => {
  test('defaults to a multiple of the generation size', () => {
    const seal = ['--chunks.sealAfterBytes', '1000000'];
    expect(accepted({ argv: [...needed, ...seal] }).chunks.maxHotBytes).toBe(24_000_000);
    expect(accepted({ argv: [...needed, ...seal, '--chunks.maxHotBytes', '1GiB'] }).chunks.maxHotBytes).toBe(2 ** 30);
  });

  test('must be at least the generation size', () => {
    const argv = [...needed, '--chunks.sealAfterBytes', '1000000', '--chunks.maxHotBytes', '999999'];
    expect(problems({ argv })).toEqual([
      expect.stringMatching(/^chunks\.maxHotBytes: must be at least .* \(1000000\)/),
    ]);
  });
});

describe('the erasure deadline for deleted messages', () => {
  test('defaults to 30 days, unless chunks.sealAfterMs and chunks.gcMinAgeMs require more time', () => {
    const dayMs = 24 * 60 * 60_000;
    expect(accepted({ argv: needed }).streams.eraseWithinMs).toBe(30 * dayMs);
    const late = ['--chunks.sealAfterMs', '40d', '--chunks.gcMinAgeMs', '1d'];
    expect(accepted({ argv: [...needed, ...late] }).streams.eraseWithinMs).toBe(82 * dayMs);
    expect(accepted({ argv: [...needed, '--streams.eraseWithinMs', '7d'] }).streams.eraseWithinMs).toBe(7 * dayMs);
  });

  test('must allow time for upload and garbage collection', () => {
    expect(problems({ argv: [...needed, '--streams.eraseWithinMs', '49h'] })).toEqual([
      expect.stringMatching(/^streams\.eraseWithinMs: must be at least 180000000 ms, .* chunks\.sealAfterMs/),
    ]);
  });
});

describe('advertised addresses', () => {
  test("default to the node's own entry in cluster.initialNodes", () => {
    const config = accepted({ argv: ['--node.name=b', '--data.dir=/d', '--cluster.initialNodes=a=a.x:1,b=b.x:2'] });
    expect(config.peer.advertise).toBe('b.x:2');
    expect(config.redirect.advertise).toBe('b.x:8080');
    expect(config.api.advertise).toBe('127.0.0.1:8081');
  });

  test('must be set explicitly if a joining node listens on every interface', () => {
    const argv = ['--node.name=b', '--data.dir=/d', '--cluster.join=a.x:1'];
    expect(problems({ argv })[0]).toMatch(/^peer\.advertise: is required/);
    expect(accepted({ argv: [...argv, '--peer.address=10.0.0.2:9'] }).peer.advertise).toBe('10.0.0.2:9');
  });
});

test.each([
  ['a=127.0.0.1:9', '127.0.0.1:8083'],
  ['a=[::1]:9', '[::1]:8083'],
  ['a=a.x:9', '0.0.0.0:8083'],
  ['a=127.0.0.1:9,b=b.x:9', '0.0.0.0:8083'],
])('with the initial nodes %s, peer.address defaults to %s', (nodes, address) => {
  const argv = ['--node.name=a', '--data.dir=/d', `--cluster.initialNodes=${nodes}`];
  expect(accepted({ argv }).peer.address).toBe(address);
});

test('with node.dualStack, wildcard listeners are dual-stack if the machine has IPv6', () => {
  const argv = [...needed, '--node.dualStack=true', '--peer.address=127.0.0.1:1'];
  const host = dualStackHost(networkInterfaces());
  const { redirect, ops, peer, api } = accepted({ argv });
  expect([redirect.address, ops.address]).toEqual([
    formatHostPort({ host, port: 8080 }),
    formatHostPort({ host, port: 9090 }),
  ]);
  expect([peer.address, api.address]).toEqual(['127.0.0.1:1', '127.0.0.1:8081']);
  expect(accepted({ argv: needed }).redirect.address).toBe('0.0.0.0:8080');
});

test('a machine without IPv6 gets IPv4 listeners', () => {
  expect(dualStackHost({ lo: [{ family: 'IPv4' }], eth0: undefined })).toBe('0.0.0.0');
  expect(dualStackHost({ lo: [{ family: 'IPv4' }, { family: 'IPv6' }] })).toBe('::');
});

test('a machine without IPv4 uses the IPv6 loopback', () => {
  expect(loopbackAddress({ lo: [{ family: 'IPv6' }] })).toBe('::1');
  expect(loopbackAddress({ lo: [{ family: 'IPv4' }, { family: 'IPv6' }] })).toBe('127.0.0.1');
  expect(loopbackAddress({})).toBe('127.0.0.1');
});

test('an API on a non-loopback address requires tokens', () => {
  const argv = [...needed, '--api.address', '0.0.0.0:8081', '--grpc.address', '[::]:8082'];
  expect(problems({ argv }).map((line) => line.split(':')[0])).toEqual(['api.address', 'grpc.address']);
  expect(problems({ argv: [...argv, '--auth.tokensFile', 'tokens'] })).toEqual([]);
});

test("no option's environment variable can be confused with a Service variable that Kubernetes injects", () => {
  const link = /_(?:SERVICE_HOST|SERVICE_PORT|PORT)(?:_|$)/;
  expect(
    Object.keys(options)
      .map(variableOf)
      .filter((name) => link.test(name)),
  ).toEqual([]);
});

describe('an ambiguous config file', () => {
  test('causes a warning if YAML parses an unquoted string such as 1.10 as a number and so changes its text', () => {
    expect(load({ yaml: 'node: { zone: 1.10 }' })).toMatchObject({
      config: { node: { zone: '1.1' } },
      warnings: ['config.yaml: node.zone: 1.10 is parsed as 1.1; write "1.1" or "1.10" to say which you mean'],
    });
    for (const yaml of ['node: { zone: 1.1 }', 'node: { zone: "1.10" }', 'redirect: { threads: 02 }'])
      expect(load({ yaml })).toMatchObject({ warnings: [] });
  });

  test('causes a warning if it sets an option twice; the last value wins', () => {
    expect(load({ yaml: 'redirect.status: 301\nredirect: { status: 307 }' })).toMatchObject({
      config: { redirect: { status: 307 } },
      warnings: ['config.yaml: redirect.status: is specified more than once; using the last value'],
    });
  });
});

test('accepts internationalized host names and subdomain wildcards', () => {
  const { links, live } = accepted({
    argv: [...needed, '--links.ownHosts=bücher.example', '--live.origins=https://*.example.com'],
  });
  expect([...ownHostSet(links.ownHosts), ...live.origins]).toEqual(['xn--bcher-kva.example', 'https://*.example.com']);
});

test('treats an empty environment variable as unset, unless the option accepts an empty value', () => {
  expect(accepted({ env: { SHORTLINK_LOG_LEVEL: '', SHORTLINK_API_ADDRESS: '' } })).toEqual(accepted({}));
  expect(accepted({ env: { SHORTLINK_LIVE_ORIGINS: '' } }).live.origins).toEqual([]);
});
