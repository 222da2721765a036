// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { BreakdownCard } from '../clicks/breakdown-cards.tsx';
import { linkBreakdown, utmBreakdowns } from '../clicks/breakdowns.tsx';
import { chosenIn, queryOf, utmFilters, visitFilters } from '../clicks/filters.ts';
import { reportTitle } from '../clicks/report-subject.ts';
import { Statistics, topLinksMax, visitCards } from '../clicks/statistics.tsx';
import { useClicks } from '../clicks/use-clicks.ts';
import { api } from '../state/api.ts';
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
import { Empty } from '../ui/states.tsx';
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
  const report = isGone ? undefined : query.data;
  const cardsOf = (stats: Api.ClickStats): readonly BreakdownCard[] =>
    report?.code !== undefined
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

/** Applies the reader's language to everything that is rendered until the page is left. */
function useLanguage(): { readonly value: string; readonly onChange: (code: string) => void } {
  const [chosen, setChosen] = useState(() => recall('language'));
  const language = languageFor(chosen, navigator.languages);
  setLanguage(language);
  useLayoutEffect(() => {
    document.documentElement.lang = language.locale;
    return () => void (document.documentElement.lang = 'en');
  }, [language.locale]);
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

function subtitleOf({ code, tag, utmCampaign, domain, isOfOneOwner }: Api.SharedStats): string {
  if (code !== undefined) return t('Clicks on the link {link}', { link: linkName(code) });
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
