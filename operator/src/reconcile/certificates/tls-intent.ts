// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { durationMs } from '../../crd/duration.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { certificateNames } from '../../desired/certificate-secrets.ts';
import { apiHost, objectNames, peerHost } from '../../desired/names.ts';
import type { TlsIntent } from '../../plan/intent.ts';

/** Returns the desired certificates for traffic between nodes, or undefined if `spec.tls.mode` is Disabled. */
export function tlsIntentOf({ metadata, spec }: ShortLinkCluster): TlsIntent | undefined {
  const { mode, secretRef, duration, renewBefore } = spec.tls;
  if (mode === 'Disabled') return undefined;
  const { name, namespace = 'default' } = metadata;
  const { authority, nodesTls } = objectNames(name);
  const pattern = spec.region?.peerHost;
  const checked = (text: string): number => defined(durationMs(text), `the time ${text}, which was validated`);
  return {
    mode,
    authoritySecret: authority,
    nodesSecret: secretRef?.name ?? nodesTls,
    dnsNames: certificateNames({ name, namespace }, pattern),
    peerName: pattern === undefined ? undefined : peerHost({ name, namespace }, pattern, '*'),
    apiName: (spec.keyResources?.namespaces ?? []).length === 0 ? undefined : apiHost({ name, namespace }),
    durationMs: checked(duration),
    renewBeforeMs: checked(renewBefore),
  };
}
