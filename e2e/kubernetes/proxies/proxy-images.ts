// SPDX-License-Identifier: Apache-2.0
// Provides Caddy, Traefik and Docker Compose. If micromamba is installed, these programs come from conda-forge, so no
// image registry is needed.
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { condaProgram, hasConda } from '../../harness/conda-package.ts';
import { docker, inspect } from '../providers/kind/docker.ts';

const versions = { caddy: '2.11.2', traefik: '3.7.1', 'docker-compose': '5.5.1' } as const;

/** The Dockerfile settings that the tests need from the official images. */
const imageSettings = {
  caddy: 'ENV XDG_CONFIG_HOME=/config XDG_DATA_HOME=/data\nCMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile"]',
  traefik: 'ENTRYPOINT ["traefik"]',
} as const;

/** Pulls or builds the proxy's image if it is missing, and returns the image's name. */
export async function proxyImage(name: keyof typeof imageSettings): Promise<string> {
  const tag = `${hasConda ? 'shortlink/e2e-' : ''}${name}:${versions[name]}`;
  if ((await inspect('image', tag, '{{.Id}}')) !== undefined) return tag;
  if (!hasConda) {
    await docker('pull', '--quiet', tag);
    return tag;
  }
  const directory = mkdtempSync(join(tmpdir(), `shortlink-${name}-`));
  try {
    copyFileSync(await condaProgram(name, versions[name]), join(directory, name));
    writeFileSync(
      join(directory, 'Dockerfile'),
      `FROM debian:bookworm-slim\nCOPY ${name} /usr/bin/\n${imageSettings[name]}\n`,
    );
    await docker('build', '--quiet', '--tag', tag, directory);
    return tag;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Returns the program and the arguments that run Docker Compose. */
export async function composeCommand(): Promise<readonly [string, ...string[]]> {
  return hasConda ? [await condaProgram('docker-compose', versions['docker-compose'])] : ['docker', 'compose'];
}
