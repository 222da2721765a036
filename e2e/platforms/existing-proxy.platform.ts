// SPDX-License-Identifier: Apache-2.0
// Runs the commands of docs/operations/reverse-proxy.md, and uses each installation through nginx and Traefik. Only
// names, ports and certificates differ from the guide.
import { copyFileSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { makePair } from '@shortlink/common/testing/certificates.ts';
import { beforeAll, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { startBrowser } from '../harness/browser.ts';
import { freePorts } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { eventually } from '../harness/wait.ts';
import { docker } from '../kubernetes/providers/kind/docker.ts';
import { run } from '../kubernetes/providers/kubectl/run.ts';
import { checkProxy, visitThrough } from '../kubernetes/proxies/proxy-checks.ts';
import { composeCommand } from '../kubernetes/proxies/proxy-images.ts';
import { buildLimitMs, currentImage } from './compose-installation.ts';
import { nginxOnHost, recipe, traefikInContainer } from './existing-proxies.ts';
import type { RunningProxy } from './existing-proxies.ts';
import {
  checkConsole,
  checkQrCode,
  checkRoutes,
  checkVisitorPages,
  createLinks,
  linksUrl,
} from './testing/path-checks.ts';

let image: string;

beforeAll(async () => {
  image = await currentImage();
}, buildLimitMs);

/** Starts both proxies. The directory, the proxy's network and the installation all have the returned name. */
async function prepareMachine(stack: AsyncDisposableStack) {
  const directory = stack.use(mkdtempDisposableSync(join(tmpdir(), 'shortlink-proxied-'))).path;
  const name = basename(directory).toLowerCase();
  stack.adopt(getCACertificates(), setDefaultCACertificates);
  setDefaultCACertificates([makePair(directory, 'shortlink', 'DNS:localhost,DNS:example.org,DNS:go.example.com').cert]);
  await docker('network', 'create', name);
  stack.defer(async () => void (await docker('network', 'rm', name)));
  const ports = await freePorts(3);
  const withPorts = (text: string): string =>
    text.replaceAll(/\b7[459]00\b/g, (port) => String(ports[['7400', '7500', '7900'].indexOf(port)]));
  const proxies = [
    stack.use(await nginxOnHost(directory, withPorts)),
    stack.use(await traefikInContainer(directory, name)),
  ];
  const compose = (await composeCommand()).join(' ');
  const env = {
    COMPOSE_PROJECT_NAME: name,
    NODE_IMAGE: image,
    REDIRECT_PORT: withPorts('7400'),
    API_PORT: withPorts('7500'),
    LIVE_PORT: withPorts('7900'),
  };
  const shell = async (commands: string): Promise<string> => {
    const script = withPorts(commands)
      .replaceAll(/(?<=(?:--name|-v|--volumes-from|exec|stop|start|rm) )shortlink/g, name)
      .replaceAll('shortlink/node:dev', image)
      .replaceAll('https://go.example.com', linksUrl)
      .replaceAll('docker compose', compose);
    return (await run('sh', ['-ec', `cd "$0"\n${script}`, directory], { env, input: '', limitMs: 600_000 })).trim();
  };
  return { directory, name, proxies, shell };
}

async function waitForNode(proxies: readonly RunningProxy[]): Promise<void> {
  for (const { port } of proxies) {
    const probe = async () => visitThrough({ port, token: '' }, `${linksUrl}/~ready`).catch(() => undefined);
    await eventually('the node', async () => (await probe())?.status === 200, 120_000);
  }
}

async function checkInstallation(proxies: readonly RunningProxy[], token: string, skip: TestContext['skip']) {
  for (const [i, { port, httpPort }] of proxies.entries()) {
    const proxy = { port, token };
    if (i === 0) await createLinks(proxy);
    await checkRoutes(proxy, httpPort);
    await checkProxy(proxy, 'example.org/go');
    await using browser = await startBrowser(skip, port);
    await checkVisitorPages(browser);
    await checkConsole(browser, proxy);
    await checkQrCode(browser, proxy);
  }
}

test('Compose without Caddy serves links under a path through both proxies, and makes backups', async ({ skip }) => {
  await using stack = new AsyncDisposableStack();
  const { directory, name, proxies, shell } = await prepareMachine(stack);
  for (const file of ['compose.yaml', 'without-caddy.yaml', 'defaults.env'])
    copyFileSync(join(root, 'deploy/compose', file), join(directory, file));
  stack.defer(async () => {
    // The backups belong to the container's user.
    await shell('docker compose stop');
    await shell('docker compose run --rm --entrypoint sh backup-directory -c "rm -rf /backups/* /backups/.[!.]*"');
    await shell('docker compose -f compose.yaml down --volumes');
  });
  const token = await shell(recipe('Start with Compose'));
  const override = recipe('Configure the proxy', 'yaml').replace('name: proxy', `name: ${name}`);
  writeFileSync(join(directory, 'compose.override.yaml'), override);
  await shell('docker compose up --detach --wait');
  expect(await shell('docker compose ps --services')).toBe('node');
  await waitForNode(proxies);
  await checkInstallation(proxies, token, skip);
  const backup = await shell(`docker compose exec -e SHORTLINK_TOKEN=${token} node shortlink backup create --wait`);
  expect(backup).toContain('is complete');
});

test('docker run serves links under a path through both proxies, and restores a lost volume', async ({ skip }) => {
  await using stack = new AsyncDisposableStack();
  const { name, proxies, shell } = await prepareMachine(stack);
  const start = recipe('Start with docker run').replace('--detach', `$& --network ${name} --network-alias shortlink`);
  const loseData = 'docker stop shortlink; docker rm shortlink; docker volume rm shortlink-data';
  await shell(start);
  stack.defer(async () => void (await shell(`${loseData}; docker volume rm shortlink-backups`)));
  await waitForNode(proxies);
  await checkInstallation(proxies, await shell('docker exec shortlink cat /data/admin-token'), skip);
  expect(await shell(recipe('Back up'))).toContain('is complete');

  await shell(loseData);
  await shell(start);
  const logs = async (): Promise<string> => shell(`docker logs ${name} 2>&1`);
  await expect.poll(logs, { timeout: 120_000, interval: 1000 }).toContain('contains backups of cluster');
  await shell(recipe('Restore'));
  await waitForNode(proxies);
  for (const { port, httpPort } of proxies) await checkRoutes({ port, token: '' }, httpPort);
});

test('docker run fails if the backups would be stored in the container', async () => {
  await expect(docker('run', '--rm', '--entrypoint=shortlink-single', image)).rejects.toThrow('mount a volume');
});
