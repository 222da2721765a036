// SPDX-License-Identifier: Apache-2.0
// Decides which domain lends a report its name, logo and color.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import type { Report } from '../../../core/access/stored-report.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import type { SelectionDependencies } from '../clicks/query/link-selection.ts';
import { countLinks, domainOf, firstDomain } from './report-selection.ts';
import type { Selection } from './report-selection.ts';

export type BrandDependencies = ServiceDependencies & SelectionDependencies;

/** @throws ServiceError */
export async function checkBrand(
  dependencies: BrandDependencies,
  selection: Selection,
  domain: string,
  options: CallOptions,
): Promise<void> {
  if (!(await mayHaveBrand(dependencies, selection, domain, options)))
    throw new ServiceError(
      'preconditionFailed',
      `no link of this report is on ${domain}; choose the brand of another domain`,
      { field: 'brandDomain' },
    );
}

/** A report that is limited to a domain loses the chosen brand of any other, which may be another client's. */
export function withDomain(report: Report, domain: string | undefined): Report {
  const keepsBrand = domain === undefined || domain === report.domain || domain === report.brandDomain;
  return { ...report, domain, brandDomain: keepsBrand ? report.brandDomain : undefined };
}

/** @throws ServiceError */
export async function siteOfReport(
  dependencies: BrandDependencies,
  report: Report,
  options: CallOptions,
): Promise<DomainSite | undefined> {
  const domains = dependencies.shards.map()?.domains ?? [];
  if (domains.every(({ site }) => site === undefined)) return undefined;
  const domain = report.brandDomain ?? (await impliedBrand(dependencies, report, options));
  return domains.find(({ name }) => name === domain)?.site;
}

/** A sender must not pose as a brand that the links do not have. */
async function mayHaveBrand(
  dependencies: BrandDependencies,
  selection: Selection,
  domain: string,
  options: CallOptions,
): Promise<boolean> {
  if (domain === defaultDomain) return true;
  if (selection.code !== undefined) return domainOf(selection.code) === domain;
  if ((selection.domain ?? domain) !== domain) return false;
  return (await countLinks(dependencies, { ...selection, domain }, options)) > 0;
}

/** Returns the domain that has all of the links. Only a report without a limit falls back to the default domain. */
async function impliedBrand(
  dependencies: BrandDependencies,
  selection: Selection,
  options: CallOptions,
): Promise<string | undefined> {
  if (selection.code !== undefined) return domainOf(selection.code);
  if (selection.domain !== undefined)
    return (await mayHaveBrand(dependencies, selection, selection.domain, options)) ? selection.domain : undefined;
  const domain = (await firstDomain(dependencies, selection, options)) ?? defaultDomain;
  if (domain === defaultDomain) return domain;
  const [all, onDomain] = await Promise.all([
    countLinks(dependencies, selection, options),
    countLinks(dependencies, { ...selection, domain }, options),
  ]);
  return all === onDomain ? domain : defaultDomain;
}
