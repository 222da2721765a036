// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useCoveredLinks } from '../owners/covered-links.ts';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { route } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { ownerIn, workspaceOwner } from '../state/workspace.ts';
import { OtherOwnersHint, OutsideLinksNotice } from '../teams/switch-offers.tsx';
import { readableHostOf } from '../text/primary-hosts.ts';
import { PageHeader } from '../ui/layout.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import type { BreakdownCard } from './breakdown-cards.tsx';
import { linkBreakdown, tagBreakdown, utmBreakdowns } from './breakdowns.tsx';
import { CampaignPicker } from './campaign-picker.tsx';
import { comparedIn, comparedMax } from './compared.ts';
import { Comparison } from './comparison.tsx';
import { ExportMenu } from './export-menu.tsx';
import { chosenIn, commonFilters, hrefWith, queryOf, utmFilters } from './filters.ts';
import type { Chosen, FilterName } from './filters.ts';
import { campaignComparisonHref, overviewHref } from './routes.ts';
import { ShareButton } from './share-dialog.tsx';
import { sampleTag, Statistics, topLinksMax, visitCards } from './statistics.tsx';
import { useClicks } from './use-clicks.ts';

const choicesMax = 1000;

/** Clicks across the links of the workspace or a selection of them, or a comparison. */
export function OverviewPage(): VNode {
  const { params } = useStore(route);
  const compared = comparedIn(params);
  const creatorId = ownerIn(params);
  const { data } = useQuery(`tags ${creatorId}`, async (options) =>
    api.listTags({ creatorId, limit: choicesMax }, options),
  );
  const tags = data?.tags.map(({ tag }) => tag).toSorted() ?? [];
  return compared.length > 0 ? <Comparison compared={compared} tags={tags} /> : <Overview tags={tags} />;
}

function Overview({ tags }: { readonly tags: readonly string[] }): VNode {
  const { params } = useStore(route);
  const chosen = chosenIn(params, ['link', ...commonFilters]);
  const { link, tag } = chosen;
  const creatorId = link === undefined ? ownerIn(params) : undefined;
  const selection = { ...queryOf(chosen), creatorId };
  const query = useClicks(selection, async (period, options) =>
    api.getClicks({ ...period, ...selection, top: topLinksMax }, options),
  );
  const isOfLinks = (['link', 'tag', 'domain', ...utmFilters] as const).some((name) => name in chosen);
  const links = useCoveredLinks(creatorId, isOfLinks);
  const utmCampaign = chosen.utmCampaign === 'none' ? undefined : chosen.utmCampaign;
  const subject = link === undefined ? { tag, utmCampaign, creatorId } : { code: link };
  return (
    <>
      <PageHeader title="Analytics" subtitle={`Clicks on ${links}`}>
        {utmCampaign !== undefined && link === undefined && (
          <CampaignPicker
            label="Compare"
            compared={[utmCampaign]}
            onChoose={(other) => location.assign(campaignComparisonHref([utmCampaign, other]))}
          />
        )}
        {canEdit() && <ShareButton subject={subject} />}
        <ExportMenu selection={selection} />
      </PageHeader>
      {tags.includes(sampleTag) && (
        <Notice tone="warn">
          These figures include invented clicks on the links tagged <a href={`#/?tag=${sampleTag}`}>{sampleTag}</a>.
        </Notice>
      )}
      {link !== undefined && <OutsideLinksNotice codes={[link]} />}
      {query.data?.period.clicks === 0 && <OtherOwnersHint />}
      <Statistics
        query={query}
        chosen={chosen}
        selectors={<Selectors chosen={chosen} tags={tags} />}
        cardsOf={(stats) => cardsOf(stats, chosen)}
      />
    </>
  );
}

function cardsOf(stats: Api.ClickStats, chosen: Chosen): readonly BreakdownCard[] {
  const { link, tag } = chosen;
  const comparison = (name: string, label: string, values: readonly string[] = []): VNode | false =>
    values.length > 1 && (
      <a class="text-link" href={overviewHref(values.slice(0, comparedMax).map((one) => [name, one]))}>
        {label}
      </a>
    );
  const footer = (
    <footer class="screen-only">
      {comparison(
        'compare',
        'Compare the top links',
        stats.topLinks?.map(({ code }) => code),
      )}
      {(link ?? tag) === undefined &&
        comparison(
          'compareTag',
          'Compare the top tags',
          stats.topTags?.map(({ name }) => name),
        )}
    </footer>
  );
  return [
    { breakdowns: [linkBreakdown(stats, true), tagBreakdown(stats, chosen)], footer },
    ...visitCards(stats, 3),
    { breakdowns: link === undefined ? utmBreakdowns(stats, chosen.utmCampaign) : [], isWide: true },
  ];
}

function Selectors({ chosen, tags }: { readonly chosen: Chosen; readonly tags: readonly string[] }): VNode {
  const nameOf = useOwnerNames();
  const creators =
    useQuery('creators', async (options) => api.listCreators({ limit: choicesMax }, options)).data?.creators ?? [];
  const owners = creators
    .map(({ creatorId }) => creatorId)
    .filter((creatorId) => creatorId !== '')
    .toSorted((a, b) => nameOf(a).localeCompare(nameOf(b)));
  const domains = useDomains().map(({ name }) => name);
  /** Renders nothing if there is no choice. */
  const select = (name: FilterName, noun: string, values: readonly string[], textOf: (value: string) => string) => {
    const value = chosen[name] ?? '';
    const listed = [...new Set([...values, value])].filter((one) => one !== '');
    return (
      listed.length > 0 && (
        <ToolbarSelect
          label={`Filter by ${noun}`}
          value={value}
          options={[['', `All ${noun}s`], ...listed.map((one) => [one, textOf(one)] as const)]}
          isActive={value !== ''}
          onChange={(choice) => location.assign(hrefWith(route.value, { [name]: choice }))}
        />
      )
    );
  };
  return (
    <>
      <CampaignPicker
        label="Campaign"
        chosen={chosen.utmCampaign}
        onChoose={(name) =>
          location.assign(hrefWith(route.value, { link: '', utmCampaign: name === chosen.utmCampaign ? '' : name }))
        }
      />
      {select('tag', 'tag', tags, String)}
      {workspaceOwner() === undefined && select('creator', 'owner', creators.length > 1 ? owners : [], nameOf)}
      {select('domain', 'domain', domains.length > 1 ? domains : [], (name) =>
        name === defaultDomain ? 'Default domain' : readableHostOf(name),
      )}
    </>
  );
}
