// SPDX-License-Identifier: Apache-2.0
// Describes what a restore keeps withdrawn, what it could not compare, and what the user has to set up again.
import { linkRollbackWarning } from '@shortlink/common/salvage/rollback-warning.ts';
import type { LostHost } from '../../engine/recovery/restore/lost-hosts.ts';
import type { RestoreSummary } from '../../engine/recovery/restore/restore-summary.ts';
import type { WithdrawalKind } from '../../engine/recovery/restore/row-changes.ts';
import type { Withdrawn } from '../../engine/recovery/restore/withdrawals.ts';

const headings: Readonly<Record<WithdrawalKind, string>> = {
  keys: 'These API keys stay revoked or restricted:',
  people: 'These people do not regain their access:',
  sessions: 'These sessions end:',
  teams: 'These teams do not regain their members:',
  reports: 'These shared reports stay revoked or limited:',
  webhooks: 'These webhooks do not regain their access:',
  domains: 'These domains keep their later limits on creators and codes:',
  bans: 'These bans stay:',
  blocks: 'These links stay blocked, or are blocked because they return to a banned host or owner:',
  passwords: 'These links keep their later password:',
  starts: 'These links keep their later start time:',
  visits: 'These links keep their used visits, their later limit or their confirmation page:',
  purges: 'These links stay purged:',
  codes:
    'These later links count as deleted, so their codes stay reserved. "shortlink link trash" lists those that can be restored:',
};

export function undoneParagraphs({
  withdrawn,
  undone,
}: Pick<RestoreSummary, 'withdrawn' | 'undone'>): readonly string[] {
  const { hosts, pausedWebhooks } = undone;
  return [
    comparisonText(withdrawn),
    ...(Object.keys(headings) as WithdrawalKind[]).flatMap((kind) => {
      const { count = 0, items = [] } = withdrawn?.lists[kind] ?? {};
      return section(headings[kind], count > items.length ? [...items, `and ${count - items.length} more`] : items);
    }),
    ...section('These hosts were assigned later. Assign them again with "shortlink domain":', hosts?.map(hostText)),
    ...(hosts === undefined
      ? ['A host that was added later opens the links of the default domain until you add it again.']
      : []),
    ...section('These webhooks are paused. Resume them with "shortlink webhook resume":', pausedWebhooks),
    ...(pausedWebhooks === undefined ? ['All webhooks are paused; see "shortlink webhook list".'] : []),
  ];
}

function comparisonText(withdrawn: Withdrawn | undefined): string {
  if (withdrawn === undefined) return `The state is restored exactly, with its sessions. ${linkRollbackWarning}`;
  const { comparedUntilMs, knownUntilMs } = withdrawn;
  if (knownUntilMs !== undefined) {
    return (
      'The old cluster’s final state is not known, so all sessions end. Warning: Access that was withdrawn until ' +
      `${new Date(knownUntilMs).toISOString()} stays withdrawn, but later withdrawals are undone unless they are listed ` +
      'below, so review API keys, people, teams, shared reports, bans and blocks. Unlisted links that were later purged, ' +
      'given a password or used up work again, and the codes of unlisted later links are free for reuse.'
    );
  }
  if (comparedUntilMs === undefined)
    return `The old cluster’s final state is not known, so all sessions end. ${linkRollbackWarning}`;
  return (
    `Access that was withdrawn until ${new Date(comparedUntilMs).toISOString()} stays withdrawn, while other edits ` +
    'and deletions since the restored state are undone. If the old cluster accepted writes after that time, repeat the withdrawals among them.'
  );
}

function section(heading: string, items: readonly string[] = []): readonly string[] {
  return items.length === 0 ? [] : [[heading, ...items].join('\n  ')];
}

function hostText({ host, domain, restoredDomain }: LostHost): string {
  const subject = `${host} of the domain ${domain}`;
  if (restoredDomain === undefined) return `${subject} returns 404`;
  if (restoredDomain === domain) return `${subject} still opens its links`;
  return `${subject} now belongs to the domain ${restoredDomain}, so its URLs can open other links`;
}
