// SPDX-License-Identifier: Apache-2.0
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { isRightToLeft } from '../../services/analytics/visitors/language.ts';
import { PageTexts } from '../../services/links/domains/site/page-texts.ts';
import { PageTemplate } from './page-template.ts';
import type { Branding, PageLanguage } from './page-template.ts';

/** The `redirect` options that a domain's site overrides. */
export interface DesignOptions extends Branding {
  readonly texts?: string;
}

export function brandingOf(options: Branding, site: DomainSite = {}): Branding {
  // A domain with its own name is another brand, and must not show the logo or the contact of the cluster's.
  const inherited: Branding = site.organization ? {} : options;
  const valueOf = (name: keyof Branding): string | undefined => site[name] || inherited[name] || undefined;
  return {
    organization: valueOf('organization'),
    logo: valueOf('logo'),
    accentColor: valueOf('accentColor'),
    contactUrl: valueOf('contactUrl'),
  };
}

/** The brand and the texts of one domain's visitor pages. */
export class PageDesign {
  readonly template: PageTemplate;
  readonly texts: PageTexts;
  readonly #languages = new Map<string, PageLanguage>();

  constructor(options: DesignOptions, site: DomainSite = {}) {
    this.template = new PageTemplate(brandingOf(options, site));
    this.texts = new PageTexts([options.texts, site.texts].join('\n'));
  }

  /** Results are cached, so `tag` must not come from a visitor. */
  language(tag: string): PageLanguage {
    let language = this.#languages.get(tag);
    if (language === undefined) {
      language = { tag, isRightToLeft: isRightToLeft(tag), textOf: (name) => this.texts.find(tag, name) };
      this.#languages.set(tag, language);
    }
    return language;
  }
}
