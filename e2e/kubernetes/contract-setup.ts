// SPDX-License-Identifier: Apache-2.0
import { KindCluster } from './providers/kind/kind-cluster.ts';

/**
 * Creates a kind cluster for the Vitest project `contract`, without installing the operator. Returns a function that
 * deletes the cluster.
 */
export async function setup(): Promise<(() => Promise<void>) | undefined> {
  if (process.env['E2E_PROVIDER'] === 'existing') return undefined;
  const cluster = await KindCluster.create(`${process.env['E2E_CLUSTER'] ?? 'shortlink-e2e'}-contract`, 'zones');
  // Vitest starts its workers after the setup, so they inherit this variable.
  process.env['KUBECONFIG'] = cluster.kubeconfig;
  return async () => cluster.delete();
}
