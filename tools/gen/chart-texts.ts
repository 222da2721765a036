// SPDX-License-Identifier: Apache-2.0
import type { ChartText } from './chart-readme.ts';

/** The introductory text of each chart's README, which precedes the table of values. */
export const chartTexts: readonly ChartText[] = [
  {
    name: 'shortlink-operator',
    title: 'Chart shortlink-operator',
    intro: [
      `This chart installs the shortlink operator, the ShortLinkCluster, ShortLink and ShortLinkAPIKey CRDs, and the operator's
[RBAC roles](../../docs/reference/operator.md#permissions).`,
      `\`\`\`sh
helm install shortlink-operator charts/shortlink-operator --namespace shortlink-system --create-namespace --wait \\
  --set image.tag=dev,nodeImage.tag=dev
helm test shortlink-operator --namespace shortlink-system
\`\`\``,
      `\`helm uninstall\` removes only the operator. The CRD, clusters and volumes remain, and the clusters
keep serving. See [Install on Kubernetes](../../docs/operations/kubernetes.md) and
[Upgrades and rollback](../../docs/operations/upgrade.md).`,
    ],
  },
  {
    name: 'shortlink-cluster',
    title: 'Chart shortlink-cluster',
    intro: [
      `This chart creates one [ShortLinkCluster](../../docs/reference/shortlinkcluster.md) and passes \`spec\` to it unchanged.
Install the [operator](../shortlink-operator/README.md) first.`,
      `\`\`\`sh
helm install links charts/shortlink-cluster --set spec.storage.size=10Gi
kubectl wait --for=condition=Ready --timeout=5m slc/links
helm test links
\`\`\``,
      `To use an object store, first create a Secret with the [credentials](../../docs/operations/object-store.md#credentials) for S3, Google Cloud Storage or Azure Blob Storage:`,
      `\`\`\`yaml
spec:
  replicas: 3
  storage: { size: 10Gi }
  objectStore:
    url: s3://bucket/prefix
    region: eu-central-1
    credentialsSecretRef: { name: bucket }
\`\`\``,
      `The directory \`examples\` has values for [cloud load balancers](../../docs/operations/reverse-proxy.md#cloud-load-balancers).`,
      `**Uninstalling.** \`helm uninstall\` deletes the ShortLinkCluster with its pods and Services. The volumes
(\`data-NAME-0\` …) are kept unless \`spec.deletionPolicy\` is \`DeleteVolumes\`, and the object store is never modified. A cluster
reinstalled under the same name reuses its volumes. Set \`keep\` to leave the whole cluster running.`,
    ],
  },
];
