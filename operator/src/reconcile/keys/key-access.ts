// SPDX-License-Identifier: Apache-2.0
// Decides which keys a cluster allows, and maps keys to their ShortLinkAPIKey resources.
import type { ShortLinkAPIKey } from '../../crd/shortlink-api-key.gen.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ObjectKey } from '../../ports/kube-api.ts';
import { keyOfObject, keyText, parseKeyText } from '../../ports/resource-key.ts';

/** It differs from the prefix of ShortLinks, so that a key never owns the link of a ShortLink with the same name. */
const creatorPrefix = 'k8s-key:';

export function creatorOf(resource: ShortLinkAPIKey): string {
  return `${creatorPrefix}${keyText(keyOfObject(resource))}`;
}

export function resourceKeyOf(creatorId: string): ObjectKey {
  return parseKeyText(creatorId.slice(creatorPrefix.length));
}

export function allowedRoles({ spec }: ShortLinkCluster, namespace: string | undefined): readonly string[] {
  return spec.keyResources?.namespaces?.find(({ name }) => name === namespace)?.roles ?? [];
}
