// SPDX-License-Identifier: Apache-2.0
import type { DomainSite } from '@shortlink/common/domain-site.ts';
import { PageTexts } from '../../services/domains/site/page-texts.ts';
import { isRightToLeft } from '../../services/visitors/language.ts';
import { PageTemplate } from './page-template.ts';
import type { Branding, PageLanguage } from './page-template.ts';

/** The `redirect` options that a domain's site overrides. */
export interface DesignOptions extends Branding {
  readonly texts?: string;
}

/** The brand and the texts of one domain's visitor pages. */
export class PageDesign {
  readonly template: PageTemplate;
  readonly texts: PageTexts;
  readonly #languages = new Map<string, PageLanguage>();

  constructor(options: DesignOptions, site: DomainSite = {}) {
    // A domain with its own name is another brand, and must not show the logo or the contact of the cluster's.
    const inherited: Branding = site.organization ? {} : options;
    this.template = new PageTemplate({
      organization: site.organization || inherited.organization,
      logo: site.logo || inherited.logo,
      accentColor: site.accentColor || inherited.accentColor,
      contactUrl: site.contactUrl || inherited.contactUrl,
    });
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
