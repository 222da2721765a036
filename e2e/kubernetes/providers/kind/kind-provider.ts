// SPDX-License-Identifier: Apache-2.0
import type { Installed } from '../../contract/installed.ts';
import type { Objects } from '../../world/objects.ts';
import { KubectlProvider } from '../kubectl/kubectl-provider.ts';
import type { Platform } from '../kubectl/kubectl-provider.ts';
import { run } from '../kubectl/run.ts';
import { docker, inspect } from './docker.ts';
import { addressFormat, kindApiServer, kindMachines } from './kind-machines.ts';
import { loadRelease } from './released-images.ts';
import { s3Container } from './s3-container.ts';

/** Opens the kind cluster that the global setup created or found. */
export function openKind(installed: Installed): KubectlProvider {
  return new KubectlProvider(installed, (objects) => kindPlatform(installed, objects));
}

function kindPlatform(installed: Installed, objects: Objects): Platform {
  const { kubeconfig, kindCluster = 'kind', namespace, objectStore } = installed;
  const controlPlane = `${kindCluster}-control-plane`;
  return {
    name: 'kind',
    machines: kindMachines(objects),
    apiServer: kindApiServer(controlPlane, async () => isUp(kubeconfig)),
    objectStore: objectStore === undefined ? undefined : s3Container(kindCluster, objectStore),
    route: async (nodePort) => {
      await forgetConnections(controlPlane, nodePort);
      return routeTo(controlPlane, nodePort);
    },
    loadRelease: async (version) => loadRelease(kindCluster, version),
    whyNot: (ability) =>
      ability === 'namespaces' && namespace !== undefined
        ? `all scenarios share the namespace ${namespace}`
        : undefined,
    versions: async () => ({
      kind: (await run('kind', ['version'])).trim(),
      Docker: await docker('version', '--format', '{{.Server.Version}}'),
      'image of the machines': (await inspect('container', controlPlane, '{{.Config.Image}}')) ?? 'unknown',
    }),
  };
}

async function isUp(kubeconfig: string): Promise<boolean> {
  try {
    await run('kubectl', ['--kubeconfig', kubeconfig, 'get', '--raw', '/readyz'], { limitMs: 5000 });
    return true;
  } catch {
    return false;
  }
}

/**
 * Deletes the control plane's connection tracking entries for a node port. An attempt to connect to a pod on a
 * powered-off machine leaves a NAT entry (SYN_SENT) for two minutes. If Docker's proxy reuses that entry's source port,
 * the new connection is sent to the pod's old address. Another pod may now have that address and refuse the connection.
 */
async function forgetConnections(controlPlane: string, nodePort: number): Promise<void> {
  // conntrack fails when there is nothing to delete.
  await docker('exec', controlPlane, 'conntrack', '-D', '-p', 'tcp', '--dport', String(nodePort)).catch(() => {});
}

/**
 * Returns the host address at which Docker publishes the node port. If the port is not published, returns the address
 * of the control plane's container, which is reachable only on Linux.
 */
async function routeTo(controlPlane: string, nodePort: number): Promise<string | undefined> {
  try {
    const published = await docker('port', controlPlane, `${nodePort}/tcp`);
    return published.split('\n')[0];
  } catch {
    const address = await inspect('container', controlPlane, addressFormat);
    return address === undefined ? undefined : `${address}:${nodePort}`;
  }
}
