// SPDX-License-Identifier: Apache-2.0
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import type { ExistingCluster } from '../../e2e/harness/test-cluster.ts';
import { adminToken } from './admin-token.ts';

const clock = new URL('shift-clock.ts', import.meta.url).href;
const portPattern = /(?<=127\.0\.0\.1:)\d+/g;

/** Starts nodes on recorded volumes, on new ports and with their clocks set to `clockMs`. */
export async function openVolumes(cluster: ExistingCluster, clockMs: number): Promise<TestCluster> {
  for (let i = 0; i < cluster.nodes; i++)
    movePorts(join(cluster.data, `node${i}`, 'config.yaml'), cluster.basePort + i);
  const tokenFile = join(cluster.data, 'admin-token');
  writeFileSync(tokenFile, adminToken);
  const env = {
    SHORTLINK_AUTH_ADMIN_TOKEN_FILE: tokenFile,
    NODE_OPTIONS: `--import=${clock}`,
    CLOCK_OFFSET_MS: String(clockMs - Date.now()),
  };
  return TestCluster.open({ ...cluster, env });
}

/** Shifts all ports of a configuration by the same distance. The lowest one belongs to the redirect listener. */
function movePorts(configFile: string, redirectPort: number): void {
  const text = readFileSync(configFile, 'utf8');
  const distance = redirectPort - Math.min(...(text.match(portPattern) ?? []).map(Number));
  writeFileSync(
    configFile,
    text.replaceAll(portPattern, (port) => String(Number(port) + distance)),
  );
}
