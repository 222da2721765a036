// SPDX-License-Identifier: Apache-2.0
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import type { ExistingCluster } from '../../e2e/harness/test-cluster.ts';
import { adminToken } from './admin-token.ts';

const clock = new URL('shift-clock.ts', import.meta.url).href;
const portPattern = /(?<=127\.0\.0\.1:)\d+/g;

/** Starts nodes on recorded volumes, and waits until all of them accept writes. */
export async function openVolumes(cluster: ExistingCluster, clockMs: number): Promise<TestCluster> {
  return TestCluster.open(prepareVolumes(cluster, clockMs));
}

/** Configures the nodes on recorded volumes. They use new ports, and their clocks are set to `clockMs`. */
export function prepareVolumes(cluster: ExistingCluster, clockMs: number): ExistingCluster {
  for (let i = 0; i < cluster.nodes; i++)
    movePorts(join(cluster.data, `node${i}`, 'config.yaml'), cluster.basePort + i);
  return { ...cluster, env: { ...cluster.env, ...authEnv(cluster.data), ...clockEnv(clockMs) } };
}

/** Writes the admin token to a file in `data`. Returns the environment variables that make nodes require the token. */
export function authEnv(data: string): Record<string, string> {
  const file = join(data, 'admin-token');
  writeFileSync(file, adminToken);
  return { SHORTLINK_AUTH_ADMIN_TOKEN_FILE: file };
}

/** Returns the environment variables that set the clock of a process to `clockMs`. */
export function clockEnv(clockMs: number): Record<string, string> {
  return { NODE_OPTIONS: `--import=${clock}`, CLOCK_OFFSET_MS: String(clockMs - Date.now()) };
}

/** Shifts all ports in a configuration file by the same offset. The lowest port belongs to the redirect listener. */
function movePorts(configFile: string, redirectPort: number): void {
  const text = readFileSync(configFile, 'utf8');
  const distance = redirectPort - Math.min(...(text.match(portPattern) ?? []).map(Number));
  writeFileSync(
    configFile,
    text.replaceAll(portPattern, (port) => String(Number(port) + distance)),
  );
}
