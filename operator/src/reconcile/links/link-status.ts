// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { objectNames } from '../../desired/names.ts';
import type { Outcome } from '../resources/resource-kind.ts';

/** The reasons of the Ready condition, each with the delay before the link is checked again. */
export const recheckMs = {
  Synced: 10 * minuteMs,
  Conflict: 60_000,
  CodeGone: 60_000,
  Blocked: 60_000,
  Invalid: 60_000,
  NamespaceNotAllowed: 10 * minuteMs,
  ClusterUnavailable: 5000,
} as const;

export interface LinkOutcome extends Outcome<keyof typeof recheckMs> {
  /** The stored code of the link, if the resource owns one. */
  readonly code?: string | undefined;
  readonly shortUrl?: string | undefined;
}

/**
 * Prefers the URL that the node reported, because the domain may have been renamed. Without a public URL, the default
 * domain is reachable only through the cluster's redirect Service.
 */
export function shortUrlOf({ metadata, spec }: ShortLinkCluster, code: string, reported = ''): string {
  if (reported !== '') return decodeURI(reported);
  const { path, domain } = splitCode(code);
  if (domain !== undefined) return `https://${domain}/${path}`;
  const service = `http://${objectNames(metadata.name).redirectService}.${metadata.namespace}.svc`;
  return `${spec.links.publicUrl?.replace(/\/+$/, '') ?? service}/${path}`;
}
