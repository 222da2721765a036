// SPDX-License-Identifier: Apache-2.0
// Describes the changes that both HTTP and gRPC can make, for the audit log.
import { hash } from 'node:crypto';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import { apiKeyPrefix } from '../../services/people/api-keys.ts';

export type Describe = (target: string, details: EventDetails) => void;

/** Records the access that a key gives. A personal key has the role of its user. */
export function describeKey(describe: Describe, key: ApiKey): void {
  const { id, name, role, grants, creatorId, userId, requestsPerMinute, expiresAtMs } = key;
  const access = userId === undefined ? { role, grants } : { user: `${userPrefix}${userId}` };
  const expiresAt = expiresAtMs === undefined ? undefined : formatTimestamp(expiresAtMs);
  describe(`${apiKeyPrefix}${id}`, {
    name,
    ...access,
    creatorId,
    expiresAt,
    requestsPerMinute,
    application: key.isApplication,
  });
}

export function describeDomain(describe: Describe, domain: Domain): void {
  const { name, aliases, rootUrl, notFoundUrl, creators, reservedCodes, caseInsensitive, previewPage, managed } =
    domain;
  describe(`domain:${name}`, {
    aliases,
    primaryHost: domain.primaryHost,
    rootUrl,
    notFoundUrl,
    creators,
    reservedCodes,
    caseInsensitive,
    previewPage,
    managed,
    ...(domain.site && siteDetails(domain.site)),
  });
}

/** Records long values by a digest. A removed setting is an empty string. */
export function siteDetails({ logo, texts, appleAppSiteAssociation, assetLinks, ...short }: DomainSite): EventDetails {
  const digest = (text: string | undefined): string | undefined =>
    text && `sha256:${hash('sha256', text).slice(0, 16)}`;
  return {
    ...short,
    logo: digest(logo),
    texts: digest(texts),
    appleAppSiteAssociation: digest(appleAppSiteAssociation),
    assetLinks: digest(assetLinks),
  };
}
