// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { durationMs } from '../crd/duration.ts';
import { nodeOptionValues } from '../crd/node-option-values.ts';
import { wholeBytes } from '../crd/quantity.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { ClusterInput, PodInput, PodOverlay, RebuildInput } from './cluster-input.ts';
import { withinLimits } from './container-resources.ts';
import { objectNames } from './names.ts';
import { paths } from './pod-volumes.ts';
import { pullPolicyOf } from './pull-policy.ts';

/**
 * Converts a cluster's spec, with defaults applied, into the input for building its objects. `image` is the resolved
 * node image.
 */
export function clusterInputOf(cluster: ShortLinkCluster, image: string): ClusterInput {
  const { metadata, spec } = cluster;
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? 'default',
    // The UID is missing only when previewing the plan for a new cluster.
    uid: metadata.uid ?? '',
    suspend: spec.suspend,
    storage: { ...spec.storage, size: wholeBytes(spec.storage.size) },
    inherited: spec.inheritedMetadata,
    services: spec.services,
    budgetMode: spec.disruptionBudget.mode,
    networkPolicy: spec.networkPolicy.enabled,
    peerCidrs: spec.region?.peerCIDRs,
    podMonitor: spec.monitoring.podMonitor.enabled ? spec.monitoring.podMonitor : undefined,
    rebuild: rebuildOf(spec.bootstrap),
    pod: podInputOf(cluster, image),
  };
}

/** Returns the options that name a file in a mounted volume. */
function fileOptionsOf({ spec: { redirect, links, oidc } }: ShortLinkCluster): PodInput['options'] {
  const { clientSecretRef, caSecretRef } = oidc ?? {};
  return {
    ...(redirect.countryDatabase && { 'redirect.countryFile': `${paths.countries}/${redirect.countryDatabase.file}` }),
    ...(links.blocklist && { 'links.blocklistFile': `${paths.blocklist}/${links.blocklist.file}` }),
    ...(clientSecretRef && { 'oidc.clientSecretFile': `${paths.oidc}/${clientSecretRef.key}` }),
    ...(caSecretRef && { 'oidc.caFile': `${paths.oidcCa}/${caSecretRef.key}` }),
  };
}

function podInputOf(cluster: ShortLinkCluster, image: string): PodInput {
  const { metadata, spec } = cluster;
  const { scheduling, shutdown, objectStore, apiTokens } = spec;
  const { clientSecretRef, caSecretRef } = spec.oidc ?? {};
  return {
    image,
    imagePullPolicy: pullPolicyOf(cluster, image),
    imagePullSecrets: (spec.imagePullSecrets ?? []).map(({ name }) => name),
    options: { ...nodeOptionValues(cluster), ...fileOptionsOf(cluster) },
    countryVolume: spec.redirect.countryDatabase?.volume,
    blocklistVolume: spec.links.blocklist?.volume,
    lameDuckMs: readDuration(shutdown.lameDuck),
    stopTimeoutMs: readDuration(shutdown.timeout),
    credentialsSecret: objectStore?.credentialsSecretRef?.name,
    backupSecret: spec.backup?.credentialsSecretRef?.name,
    oidcSecret: clientSecretRef?.name,
    oidcCaSecret: caSecretRef?.name,
    tlsSecret: tlsSecretOf(cluster),
    requiresTls: spec.tls.api === 'Required' ? true : undefined,
    servesWithoutQuorum: servesWithoutQuorum(cluster) ? true : undefined,
    servesResp: spec.services.api.resp === true ? true : undefined,
    peerHost: spec.region?.peerHost,
    peerNames: spec.region?.peerNames,
    join: spec.region?.join,
    tokensSecret: apiTokens.secretRef?.name ?? objectNames(metadata.name).adminToken,
    resources: { ...withinLimits(spec.resources) },
    ...scheduling,
    tolerations: scheduling.tolerations?.map((toleration) => ({ ...toleration })),
    hasNamespaceIds: spec.userIDs === 'Namespace' ? true : undefined,
    accountAnnotations: spec.serviceAccount?.annotations,
    accountName: spec.serviceAccount?.name,
    podTemplate: overlayOf(spec.podTemplate),
  };
}

export function servesWithoutQuorum({ spec, status }: ShortLinkCluster): boolean {
  return spec.redirect.serveWithoutQuorum ?? status?.defaultServeWithoutQuorum ?? false;
}

function rebuildOf(bootstrap: ShortLinkCluster['spec']['bootstrap']): RebuildInput | undefined {
  const from = bootstrap?.fromObjectStore;
  if (from === undefined) return undefined;
  const { url, clusterID: clusterId, at, backup, copy, takeOver, exact, mode, skipDamaged, again, discard } = from;
  return { url, clusterId, at, backup, copy, takeOver, exact, adopt: mode === 'Adopt', skipDamaged, again, discard };
}

function tlsSecretOf({ metadata, spec: { tls } }: ShortLinkCluster): string | undefined {
  if (tls.mode === 'Disabled') return undefined;
  return tls.mode === 'Secret' ? tls.secretRef?.name : objectNames(metadata.name).nodesTls;
}

function overlayOf(template: ShortLinkCluster['spec']['podTemplate']): PodOverlay | undefined {
  if (template === undefined) return undefined;
  const { metadata, spec } = template;
  return { labels: metadata?.labels, annotations: metadata?.annotations, spec };
}

function readDuration(text: string): number {
  const value = durationMs(text);
  assert(value !== undefined, `the schema has already validated the duration ${text}`);
  return value;
}
