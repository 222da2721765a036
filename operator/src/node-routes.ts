// SPDX-License-Identifier: Apache-2.0
// Decides how operator and plugin connect to a node: over TLS where its pod has a port for it.
import { credentials } from '@grpc/grpc-js';
import type { Route } from './adapters/grpc-cluster-api.ts';
import type { ShortLinkCluster } from './crd/shortlink-cluster.gen.ts';
import { podHost, podName, tlsPorts } from './desired/names.ts';
import { ClusterError } from './ports/cluster-api.ts';

/**
 * Returns the route to the node at `address`, by way of `target`. A port for TLS never gets plain text, whatever fails
 * there: an attacker could otherwise get the admin token by breaking the connection.
 * @throws ClusterError while the CA of the nodes is not known
 */
export function routeTo({ metadata, status }: ShortLinkCluster, address: string, target = address): Route {
  if (!address.endsWith(`:${tlsPorts['tls-grpc']}`)) return { target, credentials: credentials.createInsecure() };
  if (status?.caBundle === undefined)
    throw new ClusterError(
      `${address}: cannot verify the node’s certificate, because status.caBundle is not set yet`,
      false,
    );
  const { name, namespace = 'default' } = metadata;
  // One certificate serves all nodes. It names *.NAME-nodes.NAMESPACE.svc, and no address.
  const host = podHost({ name, namespace }, podName(name, 0));
  return {
    target,
    credentials: credentials.createSsl(Buffer.from(status.caBundle)),
    options: { 'grpc.ssl_target_name_override': host, 'grpc.default_authority': host },
  };
}
