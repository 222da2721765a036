// SPDX-License-Identifier: Apache-2.0
// Installs the client generators and JavaScript runtimes that e2e/clients uses.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installGoProgram, installMavenProgram, installNpmPackages, installPythonPackages } from './tool-cache.ts';

export const goGenerator = { module: 'github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen', version: 'v2.9.0' };

export const openApiGeneratorVersion = '7.27.0';

const { platform, arch } = process;
/** The packages `bun` and `deno` would select these with an installation script. */
const runtimes = {
  bun: { name: `@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}`, version: '1.5.0', file: 'bin/bun' },
  deno: { name: `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`, version: '2.9.6', file: 'deno' },
};

export const hasGo = spawnSync('go', ['version']).status === 0;
export const hasMaven = spawnSync('sh', ['-c', 'command -v mvn']).status === 0;
export const hasPython = spawnSync('python3', ['-m', 'pip', '--version']).status === 0;

export async function installGoGenerator(): Promise<string> {
  return installGoProgram(`clients/oapi-codegen-${goGenerator.version}`, goGenerator.module, goGenerator.version);
}

export async function installOpenApiGenerator(): Promise<string> {
  const artifact = `org.openapitools:openapi-generator-cli:${openApiGeneratorVersion}`;
  return installMavenProgram(`clients/openapi-generator-${openApiGeneratorVersion}.jar`, artifact);
}

/** Installs the requirements of the guide's examples, which include the generators. */
export async function installPythonTools(): Promise<string> {
  const file = join(import.meta.dirname, '../../docs/guides/python/requirements.txt');
  const packages = readFileSync(file, 'utf8').trim().split('\n');
  return installPythonPackages(`clients/${packages.join('+').replaceAll('==', '-')}`, packages);
}

export async function installRuntime(runtime: keyof typeof runtimes): Promise<string> {
  const { name, version, file } = runtimes[runtime];
  const directory = await installNpmPackages(`clients/${runtime}-${version}`, [`${name}@${version}`]);
  return join(directory, 'node_modules', name, file);
}
