// SPDX-License-Identifier: Apache-2.0
// Runs the Caddyfile of the Compose installation on the loopback interface. Caddy's own CA issues the certificates.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, onTestFinished, test } from 'vitest';
import { condaProgram, hasConda } from '../harness/conda-package.ts';
import { freePorts } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';

/** Returns a function that visits a host over HTTPS, and fails unless its certificate is valid. */
async function startCaddy(cluster: TestCluster): Promise<(host: string) => Promise<string | undefined>> {
  const program = await condaProgram('caddy', '2.11.2');
  const [port, httpPort] = await freePorts(2);
  const { redirect, ops } = cluster.node(0);
  const config = join(cluster.data, 'Caddyfile');
  const shipped = readFileSync(join(root, 'deploy/compose/Caddyfile'), 'utf8');
  writeFileSync(config, shipped.replace('http://node:9090', ops).replace('node:{args[0]}', new URL(redirect).host));
  const options = ['local_certs', 'admin off', 'default_bind 127.0.0.1', `https_port ${port}`, `http_port ${httpPort}`];
  const env = {
    HOME: cluster.data,
    CADDY_OPTIONS: [...options, 'skip_install_trust'].join('\n'),
    CONSOLE_HOST: 'localhost',
    LINKS_HOST: 'go.test',
  };
  // Caddy must not contact a public CA.
  const adapted = execFileSync(program, ['adapt', '--config', config], { env, encoding: 'utf8', stdio: 'pipe' });
  const internal = { issuers: [{ module: 'internal' }] };
  expect(JSON.parse(adapted).apps.tls.automation.policies).toMatchObject([internal, { ...internal, on_demand: true }]);
  const caddy = spawn(program, ['run', '--config', config], { env, stdio: 'ignore' });
  onTestFinished(() => void caddy.kill('SIGKILL'));
  const caFile = join(cluster.data, '.local/share/caddy/pki/authorities/local/root.crt');
  await eventually('the root certificate', () => existsSync(caFile));
  return async (host) => {
    const ca = readFileSync(caFile);
    const request = get({
      host: '127.0.0.1',
      port,
      path: '/sale',
      servername: host,
      headers: { host },
      ca,
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return response.resume().headers.location;
  };
}

test.runIf(hasConda)(
  'added, renamed and former hosts get certificates, and others do not',
  { timeout: 660_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 1 });
    const { api } = connect({ nodes: [cluster.node(0).api] });
    const visit = await startCaddy(cluster);
    const expectServed = async (host: string) => expect.poll(async () => visit(host), { timeout: 30_000 }).toBe(url);
    await api.putDomain({ domain: 'old.test', body: { aliases: ['www.old.test'] } });
    await api.createLink({ body: { code: 'sale', domain: 'old.test', url } });
    await expectServed('www.old.test');
    await expect(visit('new.test')).rejects.toThrow('tlsv1 alert');

    await api.renameDomain({ domain: 'old.test', body: { primaryHost: 'new.test' } });
    await expectServed('new.test');
    // This is the former host's first request, as a renewal would be.
    await expectServed('old.test');
    await expect(visit('other.test')).rejects.toThrow('tlsv1 alert');
  },
);
