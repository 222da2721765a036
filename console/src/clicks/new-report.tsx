// SPDX-License-Identifier: Apache-2.0
// The form that shares the statistics on the screen. The period and filters restrict nothing, and are part of the URL.
import { defaultDomain } from '@shortlink/client/codes.ts';
import { reportUrl } from '@shortlink/client/shared-reports.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useDomains } from '../state/domains.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { route } from '../state/route.ts';
import { session } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { useSubmit } from '../state/use-submit.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Field } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { filters } from './filters.ts';
import type { FilterName } from './filters.ts';
import { addDays, periodOf, portablePeriod, presetOf, presets, spanText } from './periods.ts';
import { BrandSelect, LimitSelect } from './report-domain.tsx';
import { filtersOf, loadPreview } from './report-preview.ts';
import type { Choice } from './report-preview.ts';
import { apiOf, isAllLinks, subjectName } from './report-subject.ts';
import type { Subject } from './report-subject.ts';
import { zoneLabel, zoneOf } from './time-zone.ts';

export interface CreatedReport {
  readonly id: string;
  readonly url: string;
}

const lifetimes = [
  [0, 'Never'],
  [7, 'In 7 days'],
  [30, 'In 30 days'],
  [90, 'In 90 days'],
] as const;

export function NewReport({
  subject,
  onCreated,
}: {
  readonly subject: Subject;
  readonly onCreated: (report: CreatedReport) => void;
}): VNode {
  const { params } = route.value;
  const [title, setTitle] = useState('');
  const [pickedBrand, setPickedBrand] = useState<string>();
  const [days, setDays] = useState<number>(0);
  const [isFixed, setFixed] = useState(presetOf(params) !== 'all');
  const { preview, choice, setChoice, domain, setDomain, canLimit, needsChoice } = useSelection(subject);
  const { screen, choices = [] } = preview.data ?? {};
  const allDomains = useDomains().map(({ name }) => name);
  const brands = [defaultDomain, ...(domain === undefined ? (choice?.domains ?? allDomains) : [domain])];
  const brandDomain = brands.find((name) => name === pickedBrand);
  const { creatorId } = choice ?? subject;
  const { submit, isBusy, error } = useSubmit(async () => {
    const view = { ...portablePeriod(params, Date.now(), isFixed), ...filtersOf(params, subject).kept };
    const body = {
      ...subject,
      ...(subject.code === undefined && { creatorId }),
      allLinks: isAllLinks(subject) || undefined,
      title: title.trim() || undefined,
      expiresAt: days === 0 ? undefined : new Date(Date.now() + days * dayMs).toISOString(),
      domain,
      allDomains: (canLimit && domain === undefined) || undefined,
      brandDomain,
      view: new URLSearchParams(view).toString() || undefined,
    };
    const report = await apiOf(creatorId).createSharedReport({ body });
    onCreated({ id: report.id, url: reportUrl(report, location.href) });
  });
  const owners = useOwnerOptions(choices);
  if (preview.data && choice === undefined)
    return <p class="muted">Select an owner, a domain, a tag, a campaign or a link, and then Share.</p>;
  return (
    <form class="stack" onSubmit={submit}>
      <Field
        label="Title"
        value={title}
        placeholder={isAllLinks(subject) ? 'Optional' : subjectName(subject)}
        onChange={setTitle}
      />
      {choice && subject.code === undefined && (
        <Select label="Links of" value={choice} options={owners} readOnly={owners.length === 1} onChange={setChoice} />
      )}
      {canLimit && (
        <div class="new-report">
          <LimitSelect value={needsChoice ? null : domain} onChange={setDomain} />
          <BrandSelect brands={brands} value={brandDomain} onChange={setPickedBrand} />
        </div>
      )}
      <div class="new-report">
        <Select label="Opens with" value={isFixed} options={periodOptions(params)} onChange={setFixed} />
        <Select label="Expires" value={days} options={lifetimes} onChange={setDays} />
      </div>
      {choice && screen && <Coverage subject={subject} choice={choice} domain={domain} screen={screen} />}
      <ReaderAccess subject={subject} />
      <SignInCondition creatorId={creatorId} days={days} />
      <ErrorNotice error={error ?? preview.error} />
      <Button variant="primary" icon="plus" isBusy={isBusy} disabled={preview.isLoading || needsChoice}>
        Create URL
      </Button>
    </form>
  );
}

/** The limit defaults to the domain that the screen is filtered by, or else to the node's default, if it has one. */
function useSelection(subject: Subject) {
  const { params } = route.value;
  const [picked, setChoice] = useState<Choice>();
  const [pickedLimit, setPickedLimit] = useState<{ readonly domain: string | undefined }>();
  const { domain: limit } = pickedLimit ?? filtersOf(params, subject).dropped;
  const preview = useQuery(`preview ${limit}`, async (options) => loadPreview(params, subject, limit, options));
  const { choices = [] } = preview.data ?? {};
  const choice = choices.find(({ creatorId }) => picked && creatorId === picked.creatorId) ?? choices[0];
  const canLimit = subject.code === undefined;
  const domain = canLimit ? (pickedLimit ?? { domain: limit ?? choice?.defaultLimit }).domain : undefined;
  const needsChoice = canLimit && pickedLimit === undefined && domain === undefined;
  const setDomain = (name: string | undefined): void => setPickedLimit({ domain: name });
  return { preview, choice, setChoice, canLimit, domain, needsChoice, setDomain };
}

function useOwnerOptions(choices: readonly Choice[]): readonly (readonly [Choice, string])[] {
  const nameOf = useOwnerNames();
  const ownerOf = ({ creatorId }: Choice): string => (creatorId === undefined ? 'All owners' : nameOf(creatorId));
  return choices.map((one) => [one, `${ownerOf(one)} (${plural(one.links, 'link')})`]);
}

function periodOptions(params: URLSearchParams): readonly (readonly [isFixed: boolean, label: string])[] {
  const { from, to } = periodOf(params, Date.now());
  const [key, label = ''] = presets.find(([one]) => one === presetOf(params)) ?? [];
  if (key === 'all') return [[false, label]];
  const dates = [true, spanText({ from, to: addDays(to, 1) })] as const;
  return key === 'custom' ? [dates] : [dates, [false, `${label} (rolling)`]];
}

function Coverage({
  subject,
  choice,
  domain,
  screen,
}: {
  readonly subject: Subject;
  readonly choice: Choice;
  readonly domain: string | undefined;
  readonly screen: Omit<Choice, 'creatorId'>;
}): VNode {
  const divided = filtersOf(route.value.params, subject);
  const { domain: screenDomain, ...others } = divided.dropped;
  const isFiltered = Object.keys(divided.kept).length > 0;
  const [dropped] = Object.keys(others) as FilterName[];
  const isOtherDomain = (screenDomain ?? domain) !== domain;
  const isOtherOwner = (subject.creatorId ?? choice.creatorId) !== choice.creatorId;
  const covered = `Covers ${choice.isComplete ? '' : 'at least '}${plural(choice.links, 'link')} with ${plural(choice.clicks, 'click')}`;
  // Clicks arrive between the queries, so they decide only if the links were too many to count.
  const isSame = choice.links === screen.links && (screen.isComplete || choice.clicks === screen.clicks);
  const removable = 'The report opens with your filters, but readers can remove them.';
  if (!dropped && !isOtherOwner && !isOtherDomain && isSame)
    return <p>{isFiltered ? `${covered}. ${removable}` : `${covered}, as on your screen.`}</p>;
  const excluded = [choice.creatorId !== undefined && 'owners', domain && 'domains'].filter(Boolean).join(' and ');
  return (
    <Notice tone="warn">
      {covered}. Your screen shows {plural(screen.links, 'link')} with {plural(screen.clicks, 'click')}.{' '}
      {isFiltered && `${removable} `}
      {dropped && `A report cannot keep the filter by ${filters[dropped].title.toLowerCase()}. `}
      {subject.code === undefined &&
        (excluded !== '' || !isFiltered) &&
        `The report leaves out ${excluded === '' ? '' : `the links of other ${excluded}, and `}blocked links.`}
    </Notice>
  );
}

function ReaderAccess({ subject }: { readonly subject: Subject }): VNode {
  return (
    <small>
      The report opens in {zoneLabel(zoneOf(route.value.params))} time. Anyone with the URL can change the period and
      filters, and sees short URLs, titles, and current and former UTM values
      {subject.code === undefined && ', also of links that match later'}. Owners and the URLs of links with a visit
      limit stay private.
    </small>
  );
}

function SignInCondition({
  creatorId = '',
  days,
}: {
  readonly creatorId: string | undefined;
  readonly days: number;
}): VNode | null {
  const { user, methods } = session.value;
  const graceDays = methods?.oidc?.keyGraceDays;
  if (user?.userId === undefined || graceDays === undefined || teamNameOf(creatorId) !== undefined) return null;
  if (user.method === 'invitation' || (days > 0 && days < graceDays)) return null;
  return (
    <Notice tone="warn">
      This report is suspended if you do not sign in for {plural(graceDays, 'day')}. A report of a team’s links is not.
    </Notice>
  );
}
