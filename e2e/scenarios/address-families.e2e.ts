// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from 'vitest';
import { inOwnNetwork, loopback, whyNoOwnNetwork } from '../harness/own-network.ts';
import type { Family } from '../harness/own-network.ts';
import { root } from '../harness/program.ts';

const limitMs = 600_000;
const directory = mkdtempSync(join(tmpdir(), 'shortlink-families-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs a command in a network with a single address family, and returns its stdout and stderr. */
async function run(family: Family, command: readonly string[], more: NodeJS.ProcessEnv = {}): Promise<string> {
  const hosts = join(directory, `hosts-${family}`);
  writeFileSync(hosts, `${loopback[family]} localhost\n`);
  const [program = '', ...args] = inOwnNetwork(family, command);
  const env = { ...process.env, E2E_HOSTS: hosts, ...more };
  const child = spawn(program, args, { cwd: root, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return out + err;
}

/**
 * A script that starts the operator and prints its response to the liveness probe. The operator uses the listen address
 * from its Helm chart and has no API server to connect to.
 */
const probeOperator = `
import { spawn } from 'node:child_process';
const child = spawn(process.execPath, ['operator/src/main.ts', '--http.address=[::]:8080', '--log.level=silent'], { stdio: 'inherit' });
const ask = () => fetch(process.argv[1]).then(async (answer) => answer.status + ' ' + (await answer.text()), () => undefined);
let answer;
while (child.exitCode === null && (answer = await ask()) === undefined) await new Promise((next) => setTimeout(next, 100));
console.log('the operator returns', answer);
child.kill('SIGKILL');`;

describe.each([
  ['IPv6', 'in a network without IPv4'],
  ['IPv4', 'on a kernel without IPv6'],
] as const)('with %s only', (family, where) => {
  const why = whyNoOwnNetwork(family);
  if (why !== undefined) process.stderr.write(`no nodes are started ${where}: ${why}\n`);

  it.skipIf(why !== undefined)(`a cluster forms and serves redirects ${where}`, { timeout: limitMs }, async () => {
    const command = [process.execPath, 'e2e/harness/pod-like-cluster.ts', join(directory, family)];
    expect(await run(family, command)).toContain('the link returns 302 https://example.com/');
  });

  it.skipIf(why !== undefined)(`the operator responds to probes ${where}`, { timeout: limitMs }, async () => {
    const kubeconfig = join(directory, 'kubeconfig');
    const host = loopback[family];
    const url = `http://${host.includes(':') ? `[${host}]` : host}`;
    const content = {
      'current-context': 'none',
      contexts: [{ name: 'none', context: { cluster: 'none' } }],
      clusters: [{ name: 'none', cluster: { server: `${url}:1` } }],
    };
    writeFileSync(kubeconfig, JSON.stringify(content));
    const node = [process.execPath, '--input-type=module', '-e', probeOperator, `${url}:8080/healthz`];
    expect(await run(family, node, { KUBECONFIG: kubeconfig })).toContain('the operator returns 200 ok');
  });
});
