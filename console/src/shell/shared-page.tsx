// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { BreakdownCard } from '../clicks/breakdown-cards.tsx';
import { linkBreakdown, utmBreakdowns } from '../clicks/breakdowns.tsx';
import { chosenIn, hrefWith, queryOf, utmFilters, visitFilters } from '../clicks/filters.ts';
import type { Chosen } from '../clicks/filters.ts';
import { reportTitle } from '../clicks/report-subject.ts';
import { Statistics, topLinksMax, visitCards } from '../clicks/statistics.tsx';
import { useClicks } from '../clicks/use-clicks.ts';
import { api, hasStatus } from '../state/api.ts';
import { route } from '../state/route.ts';
import { recall, remember } from '../state/storage.ts';
import { useStore } from '../state/store.ts';
import { isTranslated, setLanguage, t } from '../text/language.ts';
import { linkName } from '../text/link-name.ts';
import { addPrimaryHosts } from '../text/primary-hosts.ts';
import { languageFor, languages } from '../text/translations/languages.ts';
import { Button } from '../ui/button.tsx';
import { DataImage } from '../ui/data-image.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import { Empty, Notice } from '../ui/states.tsx';
import { switchTheme } from './theme.ts';

const languageOptions = languages.map(([code, name]) => [code, name] as const);

/** The read-only page of a shared report, which needs no session. */
export function SharedPage({ token }: { readonly token: string }): VNode {
  const language = useLanguage();
  const chosen = chosenIn(useStore(route).params, ['link', ...utmFilters, ...visitFilters]);
  const selection = queryOf(chosen);
  const query = useClicks(
    selection,
    async (period, options) => {
      const stats = await api.readSharedReport({ ...period, ...selection, top: topLinksMax, body: { token } }, options);
      addPrimaryHosts(stats.primaryHosts);
      return stats;
    },
    { isPublic: true },
  );
  const isGone = query.error instanceof ShortlinkError && query.error.field === 'token';
  const isOutside = !isGone && hasStatus(query.error, 404) && Object.keys(chosen).length > 0;
  // The heading and the brand do not depend on the filters, so they outlast a filter that fails.
  const lastReport = useRef<Api.SharedStats>(undefined);
  lastReport.current = isGone ? undefined : (query.data ?? lastReport.current);
  const report = lastReport.current;
  const cardsOf = (stats: Api.ClickStats): readonly BreakdownCard[] =>
    report?.isOfOneLink === true
      ? visitCards(stats, 4)
      : [
          { breakdowns: [linkBreakdown(stats, false)] },
          ...visitCards(stats, 3),
          {
            breakdowns:
              chosen.link === undefined ? utmBreakdowns(stats, report?.utmCampaign ?? chosen.utmCampaign) : [],
            isWide: true,
          },
        ];
  return (
    <main class={`shared-page ${report?.accentColor ? 'branded' : ''}`} style={{ '--brand': report?.accentColor }}>
      <div class="page stack">
        <div class="shared-brand">
          <span class="brand">{report && <Brand {...report} />}</span>
          <div class="actions screen-only">
            <ToolbarSelect label={t('Language')} options={languageOptions} {...language} />
            <Button variant="quiet" icon="theme" label={t('Switch theme')} onClick={switchTheme} />
          </div>
        </div>
        <PageHeader
          title={report ? reportTitle(report) : t('Shared report')}
          siteName={report?.organization}
          subtitle={report && subtitleOf(report)}
        />
        {isGone ? (
          <Empty icon="lock" title={t('This report is not available')}>
            {t('It is suspended, has expired or was revoked, or its URL is incomplete. Ask the person who sent it.')}
          </Empty>
        ) : isOutside ? (
          <OutsideNotice chosen={chosen} />
        ) : (
          <Statistics
            query={query}
            chosen={chosen}
            cardsOf={cardsOf}
            actions={
              <Button icon="print" onClick={() => print()}>
                {t('Print')}
              </Button>
            }
          />
        )}
        {isTranslated() && <small>{t('This page was machine-translated from English.')}</small>}
      </div>
    </main>
  );
}

function OutsideNotice({ chosen }: { readonly chosen: Chosen }): VNode {
  const href = hrefWith(route.value, Object.fromEntries(Object.keys(chosen).map((name) => [name, ''])));
  return (
    <Notice
      tone="warn"
      action={
        <a class="button" href={href}>
          {t('Clear filters')}
        </a>
      }
    >
      {t('This report does not include the selected link or campaign.')}
    </Notice>
  );
}

/** Applies the reader's language to everything that is rendered until the page is left. */
function useLanguage(): { readonly value: string; readonly onChange: (code: string) => void } {
  const [chosen, setChosen] = useState(() => recall('language'));
  const language = languageFor(chosen, navigator.languages);
  setLanguage(language);
  useLayoutEffect(() => {
    document.documentElement.lang = language.tag;
    return () => void (document.documentElement.lang = 'en');
  }, [language.tag]);
  const onChange = (code: string): void => {
    remember('language', code);
    setChosen(code);
  };
  return { value: language.code, onChange };
}

function Brand({ logo, organization }: Api.SharedStats): VNode {
  if ((logo ?? organization) === undefined)
    return (
      <>
        <img src="logo.svg" alt="" />
        Shortlink
      </>
    );
  return (
    <>
      {logo && <DataImage class="own-logo" dataUrl={logo} />}
      {organization}
    </>
  );
}

function subtitleOf({
  code,
  tag,
  utmCampaign,
  domain,
  isOfOneLink,
  isOfOneOwner,
}: Api.SharedStats): string | undefined {
  if (isOfOneLink) return code && t('Clicks on the link {link}', { link: linkName(code) });
  const links = t(isOfOneOwner === true || domain !== undefined ? 'selected links' : 'the links');
  return t('{clicks}, except deleted and blocked links', { clicks: scopeOf(links, tag, utmCampaign) });
}

function scopeOf(links: string, tag: string | undefined, utmCampaign: string | undefined): string {
  if (utmCampaign === undefined)
    return tag === undefined
      ? t('Clicks on all links in this report')
      : t('Clicks on {links} tagged “{tag}”', { links, tag });
  if (tag === undefined) return t('Clicks on {links} in the campaign “{utmCampaign}”', { links, utmCampaign });
  return t('Clicks on {links} tagged “{tag}” in the campaign “{utmCampaign}”', { links, tag, utmCampaign });
}
