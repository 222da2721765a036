// SPDX-License-Identifier: Apache-2.0
// Describes what a new spec does to domains and API keys. The operator syncs those outside its planner, so they are
// not steps.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { DomainsItemSpec, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { allowedRoles } from '../../reconcile/keys/key-access.ts';

const settings = [
  'primaryHost',
  'aliases',
  'rootUrl',
  'notFoundUrl',
  'creators',
  'reservedCodes',
  'caseInsensitive',
  'previewPage',
  'site',
] as const;

/** @param before undefined for a new cluster */
export function declaredChanges(before: ShortLinkCluster | undefined, after: ShortLinkCluster): readonly string[] {
  return [...domainChanges(before?.spec.domains ?? [], after.spec.domains ?? []), ...keyChanges(before, after)];
}

function domainChanges(before: readonly DomainsItemSpec[], after: readonly DomainsItemSpec[]): readonly string[] {
  const written = after.flatMap((domain) => {
    const old = named(before, domain.name);
    if (old === undefined) return [`creates the domain ${domain.name}, or replaces all of its settings if it exists`];
    // An omitted site is kept.
    const changed = settings
      .filter((name) => name !== 'site' || domain.site !== undefined)
      .filter((name) => canonicalJson(old[name] || []) !== canonicalJson(domain[name] || []));
    return changed.length === 0 ? [] : [`changes ${changed.join(', ')} of the domain ${domain.name}`];
  });
  const released = before.filter(({ name }) => named(after, name) === undefined);
  return [...written, ...released.map(({ name }) => `stops managing the domain ${name}, which keeps its settings`)];
}

function named(domains: readonly DomainsItemSpec[], name: string): DomainsItemSpec | undefined {
  return domains.find((domain) => domain.name.toLowerCase() === name.toLowerCase());
}

function keyChanges(before: ShortLinkCluster | undefined, after: ShortLinkCluster): readonly string[] {
  return (before?.spec.keyResources?.namespaces ?? []).flatMap(({ name, roles }) => {
    const kept = allowedRoles(after, name);
    if (kept.length === 0) return [`revokes the API keys of the namespace ${name}`];
    const withdrawn = roles.filter((role) => !kept.includes(role));
    return withdrawn.map((role) => `withdraws the role ${role} from the API keys of the namespace ${name}`);
  });
}
