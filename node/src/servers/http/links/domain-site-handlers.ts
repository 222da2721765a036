// SPDX-License-Identifier: Apache-2.0
// Implements the operations on the visitor pages and app association files of a domain.
import type { domainSiteOperations } from '@shortlink/api/resources/domain-sites.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DomainService } from '../../../services/links/domains/domains.ts';
import { checkSite, siteWarnings } from '../../../services/links/domains/site/check-site.ts';
import { languageTagOf } from '../../../services/links/domains/site/page-texts.ts';
import { brandingOf } from '../../redirect/page-design.ts';
import type { DesignOptions } from '../../redirect/page-design.ts';
import { renderSample } from '../../redirect/sample-pages.ts';
import { siteDetails } from '../../shared/describe-change.ts';
import type { Handlers } from '../request/handler.ts';

export function domainSiteHandlers(
  domains: DomainService,
  design: DesignOptions = {},
): Handlers<typeof domainSiteOperations> {
  return {
    getDomainBrand: async ({ domain }, { options }) => {
      const { site } = await domains.find(domain, options);
      const { organization, logo, accentColor } = brandingOf(design, site);
      return { organization, logo, accentColor };
    },
    getDomainSite: async ({ domain }, { options }) => (await domains.find(domain, options)).site ?? {},
    updateDomainSite: async ({ domain, body }, { options, describeChange }) => {
      const site = await domains.updateSite(
        domain,
        body,
        (name, changes) => describeChange(`domain:${name}`, siteDetails(changes)),
        options,
      );
      const warnings = siteWarnings(body);
      return { ...site, ...(warnings.length > 0 && { warnings }) };
    },
    previewVisitorPage: async ({ body }) => {
      const language = languageTagOf(body.language);
      if (language === undefined)
        throw new ServiceError('invalid', 'language must be a tag such as it or pt-BR', { field: 'language' });
      return renderSample(design, { page: body.page, language, site: checkSite(body.site) });
    },
  };
}
