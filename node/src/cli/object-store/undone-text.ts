// SPDX-License-Identifier: Apache-2.0
// Describes what a restore has undone, and the commands that repeat it.
import type { Undone } from '../../engine/recovery/restore/find-undone.ts';
import type { LostHost } from '../../engine/recovery/restore/lost-hosts.ts';

/** The lists are never shortened, because the newer state may be deleted after the restore. */
export function undoneParagraphs(undone: Undone): readonly string[] {
  const { hosts, bans, blocks, reports, reportLimits, pausedWebhooks } = undone;
  const lists = { hosts, bans, blocks, 'shared reports': reports };
  const unknown = Object.entries(lists).flatMap(([name, list]) => (list === undefined ? name : []));
  return [
    ...section('These hosts were assigned later. Assign them again with "shortlink domain":', hosts?.map(hostText)),
    ...section(
      'These bans are lifted. Repeat them with "shortlink ban add":',
      bans?.map(({ kind, value }) => `${kind} ${value}`),
    ),
    ...section('These links are no longer blocked. Block them with "shortlink link block":', blocks),
    ...section('These shared reports open again. Revoke them with "shortlink report revoke":', reports),
    ...section(
      'These shared reports have lost their limit to a domain. Set it again with "shortlink report update ID --domain HOST":',
      reportLimits,
    ),
    ...section('These webhooks are paused. Resume them with "shortlink webhook resume":', pausedWebhooks),
    ...(pausedWebhooks === undefined ? ['All webhooks are paused; see "shortlink webhook list".'] : []),
    ...(unknown.length === 0
      ? []
      : [`These were not compared with a newer state, so check them for lost changes: ${unknown.join(', ')}.`]),
    ...(hosts === undefined
      ? ['A host that was added later opens the links of the default domain until you add it again.']
      : []),
  ];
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
