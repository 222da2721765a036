// SPDX-License-Identifier: Apache-2.0
// Makes the managed domains match those that the Kubernetes operator declares. The operator repeats its request every
// few seconds, so only the domains that differ are written.
import { ServiceError } from '@shortlink/common/errors.ts';
import { changedSite } from '@shortlink/common/links/domain-site.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import { normalizeHost } from '../fields/link-codes.ts';

export interface RejectedDomain {
  readonly name: string;
  readonly reason: string;
}

/** Both functions throw ServiceError. */
interface DomainWriter {
  /** Returns the normalized domain. */
  readonly check: (domain: Domain) => Domain;
  readonly write: (domain: Domain) => Promise<void>;
}

/** @throws ServiceError if the cluster is unavailable */
export async function syncDomains(
  declared: readonly Domain[],
  stored: readonly Domain[],
  { check, write }: DomainWriter,
): Promise<readonly RejectedDomain[]> {
  const names = declared.map(({ name }) => normalizeHost(name));
  for (const domain of stored) {
    if (domain.managed === true && !names.includes(domain.name))
      await write({ ...domain, site: undefined, managed: undefined });
  }
  const put = async (given: Domain): Promise<void> => {
    const domain = { ...check(given), managed: true };
    if (names.indexOf(domain.name) !== names.lastIndexOf(domain.name))
      throw new ServiceError('invalid', `${domain.name} is declared more than once`);
    const before = stored.find(({ name }) => name === domain.name);
    if (before !== undefined && before.managed !== true) checkAdoption(before, domain);
    // An omitted site is kept, because it may have been set through the API.
    const site = domain.site === undefined ? before?.site : changedSite(undefined, domain.site);
    if (before !== undefined && settingsText(before) === settingsText({ ...domain, site })) return;
    // A write would keep an omitted primary host, so the domain's name clears it.
    await write({ ...domain, primaryHost: domain.primaryHost ?? (before?.primaryHost && domain.name) });
  };
  // An alias can move to another domain only after its previous domain has released it, so rejected domains are retried
  // for as long as others succeed.
  for (let pending = declared; ;) {
    const rejected = await rejectionsOf(pending, put);
    if (rejected.size === pending.length) return [...rejected].map(([{ name }, reason]) => ({ name, reason }));
    pending = [...rejected.keys()];
  }
}

/**
 * Printed URLs and restrictions depend on the settings of an existing domain, so its first declaration may replace them,
 * but not omit them. @throws ServiceError conflict
 */
function checkAdoption(stored: Domain, declared: Domain): void {
  const lacks = (list: 'aliases' | 'reservedCodes'): boolean =>
    (stored[list] ?? []).some((entry) => declared[list]?.includes(entry) !== true);
  const clears = (field: keyof Domain): boolean => isSet(stored[field]) && !isSet(declared[field]);
  const others = ['primaryHost', 'rootUrl', 'notFoundUrl', 'creators', 'caseInsensitive', 'previewPage'] as const;
  const fields = [...(['aliases', 'reservedCodes'] as const).filter(lacks), ...others.filter(clears)];
  if (fields.length === 0) return;
  const settings = fields.map((field) => `${field}: ${JSON.stringify(stored[field])}`).join(', ');
  throw new ServiceError(
    'conflict',
    `the domain already exists, and adopting it would clear settings; copy these into its entry: ${settings}`,
  );
}

function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined && value !== false;
}

async function rejectionsOf(
  domains: readonly Domain[],
  put: (domain: Domain) => Promise<void>,
): Promise<ReadonlyMap<Domain, string>> {
  const rejected = new Map<Domain, string>();
  for (const domain of domains) {
    try {
      await put(domain);
    } catch (error) {
      if (!(error instanceof ServiceError) || (error.kind !== 'invalid' && error.kind !== 'conflict')) throw error;
      rejected.set(domain, error.message);
    }
  }
  return rejected;
}

function settingsText(domain: Domain): string {
  const { creators = [], reservedCodes = [], caseInsensitive = false, previewPage = false } = domain;
  const hosts = { primaryHost: domain.primaryHost ?? domain.name, formerHosts: undefined };
  return canonicalJson({ ...domain, ...hosts, creators, reservedCodes, caseInsensitive, previewPage });
}
