// SPDX-License-Identifier: Apache-2.0
// Stores domains in the cluster map, where redirect threads can read them without a quorum.
import { defaultDomain, domainLimits, hostsOf, restrictionsMax } from '@shortlink/common/domains.ts';
import { features, requiresLevel } from '@shortlink/common/features.ts';
import { domainLevel } from '@shortlink/common/levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap, Domain } from './cluster-map.ts';
import type { DomainCommand } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

export const domainLevelError = requiresLevel(features.domains);

export function applyDomainCommand(state: MetaState, map: ClusterMap, command: DomainCommand): Outcome {
  if (levelOf(map) < domainLevel) return rejected(state, domainLevelError);
  const { domains = [] } = map;
  const name = command.type === 'putDomain' ? command.domain.name : command.name;
  const others = domains.filter((other) => other.name !== name);
  if (command.type === 'deleteDomain')
    return others.length === domains.length
      ? unchanged(state, map)
      : changed(state, { ...map, domains: others }, undefined);
  const domain = withKeptSettings(command.domain, domains);
  for (const other of others) {
    const shared = hostsOf(other).find((host) => hostsOf(domain).includes(host));
    if (shared !== undefined) return rejected(state, `the host ${shared} already belongs to the domain ${other.name}`);
  }
  const all = [...others, domain].sort((a, b) => (a.name < b.name ? -1 : 1));
  if (all.filter((one) => one.name !== defaultDomain).length > domainLimits.count)
    return rejected(state, `the limit of ${domainLimits.count} domains has been reached; remove one first`);
  if (all.flatMap(({ creators = [], reservedCodes = [] }) => [...creators, ...reservedCodes]).length > restrictionsMax)
    return rejected(state, `all domains together can have at most ${restrictionsMax} creators and reserved codes`);
  return changed(state, { ...map, domains: all }, undefined);
}

/** Keeps the newer settings that `domain` omits, so that a client that does not know them cannot reset them. */
function withKeptSettings(domain: Domain, domains: readonly Domain[]): Domain {
  const before = domains.find(({ name }) => name === domain.name);
  const { creators = before?.creators, reservedCodes = before?.reservedCodes } = domain;
  const { caseInsensitive = before?.caseInsensitive, previewPage = before?.previewPage, ...rest } = domain;
  return {
    ...rest,
    ...(creators && { creators }),
    ...(reservedCodes && { reservedCodes }),
    ...(caseInsensitive === true && { caseInsensitive }),
    ...(previewPage === true && { previewPage }),
  };
}
