// SPDX-License-Identifier: Apache-2.0
// Decides what follows from the DNS names in the nodes' certificate: whether pods may get it, and the API's address.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ClusterInput } from '../../desired/cluster-input.ts';
import { apiHost, apiUrl, podHost } from '../../desired/names.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import type { CertificatesState } from '../../plan/observed.ts';

/**
 * Returns why no pod may get the certificate. The whole template is held back, because an evicted pod would return with
 * it. The operator's own certificate is reissued before any pod changes.
 */
export function certificateRejection(
  { metadata: { name, namespace = 'default' }, spec, status }: ShortLinkCluster,
  tls: TlsIntent | undefined,
  certificates: CertificatesState | undefined,
  url: string,
): string | undefined {
  if (tls === undefined || tls.mode === 'Managed' || certificates?.nodes.kind !== 'whole' || spec.suspend)
    return undefined;
  const { dnsNames } = certificates.nodes.content;
  const rejection = (missing: string, reason: string): string =>
    `no pod is started or replaced until the certificate in Secret ${tls.nodesSecret} covers ${missing}, ${reason}`;
  const peers = tls.peerName ?? podHost({ name, namespace }, '*');
  // A certificate may list the pods instead of the wildcard.
  if (!dnsNames.map(wildcardOf).includes(peers)) return rejection(peers, 'because peers would reject it');
  const isNew = status?.clusterID === undefined || (certificates.previous ?? []).length > 0;
  return isNew && tls.apiName !== undefined && url.startsWith('https:') && !covers(dnsNames, tls.apiName)
    ? rejection(tls.apiName, 'which is the address in the Secrets of API keys')
    : undefined;
}

/**
 * Returns the next `status.apiURL`. Applications that have a plain-text address keep it until every pod has a certificate
 * with the Service's name. A certificate that loses the name never returns them to plain text.
 */
export function nextApiUrl(
  cluster: ShortLinkCluster,
  {
    input,
    apiPorts,
  }: { readonly input: ClusterInput; readonly apiPorts: Readonly<Record<'hasTls' | 'hasPlain', boolean>> },
  certificates: CertificatesState | undefined,
): string {
  const { nodes, previous = [] } = certificates ?? {};
  const isCovered = nodes?.kind === 'whole' && covers(nodes.content.dnsNames, apiHost(input)) && previous.length === 0;
  const hadPlain = cluster.status?.clusterID !== undefined && apiUrlOf(cluster).startsWith('http:');
  return apiUrl(input, apiPorts.hasTls && (isCovered || !hadPlain || !apiPorts.hasPlain));
}

/**
 * Returns the address for the Secrets of API keys. Until the status has it, an external Service may lack TLS ports, and
 * the user's certificate may lack the Service's name.
 */
export function apiUrlOf({
  metadata: { name, namespace = '' },
  spec: { tls, services },
  status,
}: ShortLinkCluster): string {
  const isIssued = tls.mode === 'Managed' || tls.mode === 'CertManager';
  return (
    status?.apiURL ??
    apiUrl({ name, namespace }, tls.api === 'Required' || (isIssued && services.api.type === 'ClusterIP'))
  );
}

function covers(dnsNames: readonly string[], host: string): boolean {
  return dnsNames.includes(host) || dnsNames.includes(wildcardOf(host));
}

function wildcardOf(name: string): string {
  return name.replace(/^[^.]+/, '*');
}
