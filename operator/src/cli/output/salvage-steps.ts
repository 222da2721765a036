// SPDX-License-Identifier: Apache-2.0
// Builds the instructions for recreating a ShortLinkCluster from salvaged data, including a list of the objects that
// will be replaced.
import type { SalvageReport } from '@shortlink/common/salvage/run-salvage.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';

/**
 * `objectStore` describes the bucket that received the salvaged data. It is used only if the cluster has no
 * `spec.objectStore`.
 */
export function salvageSteps(cluster: ShortLinkCluster, report: SalvageReport, objectStore: object): string {
  const { name, namespace = 'default', annotations } = cluster.metadata;
  const { spec } = cluster;
  // Omit the cluster ID where possible, so that the same manifest also works for a later restore.
  const needsId =
    report.survivors.some(({ isDefaultSource }) => !isDefaultSource) ||
    report.shards.some(({ source }) => source === null);
  const fields = {
    ...(spec.objectStore === undefined && { objectStore }),
    bootstrap: { fromObjectStore: needsId ? { clusterID: report.clusterId } : {} },
  };
  const release = annotations?.['meta.helm.sh/release-name'];
  const source = release === undefined ? 'the cluster’s manifest' : `the values of Helm release ${release}`;
  const removal = spec.region?.join === undefined ? '' : 'remove spec.region.join, and ';
  const apply = release === undefined ? 'kubectl apply -f FILE' : `helm upgrade ${release} CHART --values FILE`;
  return [
    ...replacedObjects(cluster),
    '',
    `In ${source}, ${removal}keep all other fields and set these in spec:`,
    ...Object.entries(fields).map(([field, value]) => `  ${field}: ${JSON.stringify(value)}`),
    '',
    'Then re-create the cluster, which keeps its volumes:',
    ...[`kubectl delete slc/${name}`, apply].map((line) => `  ${line} --namespace ${namespace}`),
    ...(needsId ? ['Once it is ready, reset bootstrap to {"fromObjectStore":{}} for the next restore.'] : []),
  ].join('\n');
}

function replacedObjects({ metadata: { name }, spec }: ShortLinkCluster): readonly string[] {
  return [
    `Re-creating ${name} interrupts redirects until the new cluster is ready, and replaces:`,
    '- its Services, whose cluster IPs, node ports and load balancer addresses change',
    ...(spec.apiTokens.secretRef === undefined ? ['- its admin token'] : []),
  ];
}
