// SPDX-License-Identifier: Apache-2.0
// Renders a visitor page with settings that have not been saved, for the preview in the console.
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { checkColor } from '../../services/links/domains/site/check-site.ts';
import type { TextName } from '../../services/links/domains/site/page-translations.ts';
import { GoLinks } from './go-link-pages.ts';
import { PageDesign } from './page-design.ts';
import type { DesignOptions } from './page-design.ts';
import { destinationsPage } from './preview-page.ts';
import { pages } from './visitor-pages.ts';

const url = 'https://example.com/';
const goLinks = new GoLinks({ domains: new Set(), apiUrl: url, linksUrl: url });
const head = { bytes: Buffer.alloc(0), start: 0, end: 0 };
const samples = {
  ...pages,
  preview: destinationsPage([url], url),
  previewSeveral: destinationsPage([`${url}a`, `${url}b`], url),
  goLinks: goLinks.page({ path: '', head }),
  unknownGoLink: goLinks.page({ path: 'wiki', head }),
};

interface SampleRequest {
  readonly page: keyof typeof samples;
  readonly language: string;
  readonly site: DomainSite;
}

interface Sample {
  readonly html: string;
  readonly accentColor: string;
  readonly texts: readonly { readonly name: TextName; readonly text: string }[];
}

export function renderSample(options: DesignOptions, request: SampleRequest): Sample {
  const design = new PageDesign(options, request.site);
  const language = design.language(request.language);
  const used = new Set<TextName>();
  const html = design.template.render(samples[request.page], {
    ...language,
    textOf: (name) => {
      used.add(name);
      return language.textOf(name);
    },
  });
  return {
    html,
    accentColor: checkColor(design.template.accentColor),
    texts: Array.from(used, (name) => ({ name, text: language.textOf(name).text })),
  };
}
