// SPDX-License-Identifier: Apache-2.0
// Decides which later protections a restored link keeps, by the `restore` role of each field in `link-attributes.ts`.
import { fieldsWith, rolesOf } from '@shortlink/common/links/field-roles.ts';
import type { FieldWith } from '@shortlink/common/links/field-roles.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Ban } from '../../../core/cluster/cluster-map.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { WithdrawalKind } from './row-changes.ts';

const protections = fieldsWith('restore', 'newer', 'lower', 'higher');

/** The list in the restore's output that names the links which keep each protection. */
const kinds: Readonly<Record<(typeof protections)[number], WithdrawalKind>> = {
  passwordHash: 'passwords',
  validFromMs: 'starts',
  maxVisits: 'visits',
  importedVisits: 'visits',
  confirmVisit: 'visits',
};

/** A later version of the link. What it has inherited from the base of its state is no decision of its own. */
interface Version {
  readonly link: Link | undefined;
  readonly inherited?: Version | undefined;
}

/** Returns the fields that replace the restored ones, if any. `later` is ordered from oldest to newest. */
export function keptProtections(restored: Link, later: readonly Version[]): Partial<Link> | undefined {
  const kept: Partial<Link> = {};
  for (const field of protections) {
    let result = restored[field];
    for (const { link, inherited } of later) {
      const value = link?.[field];
      if (value === undefined || value === inherited?.link?.[field]) continue;
      const { restore } = rolesOf(field);
      if (result === undefined || restore === 'newer' || (restore === 'lower' ? value < result : value > result))
        result = value;
    }
    if (result !== restored[field]) Object.assign(kept, { [field]: result });
  }
  if (Object.keys(kept).length === 0) return undefined;
  const confirming = kept.confirmVisit ? later.findLast(({ link }) => link?.confirmVisit)?.link : restored;
  const derived: Required<Pick<Link, FieldWith<'restore', 'derived'>>> = {
    // Browsers would cache a permanent redirect, and skip the protection.
    redirectStatus: undefined,
    confirmChoice: confirming?.confirmChoice,
  };
  return { ...kept, ...derived };
}

export function protectionKinds(kept: Partial<Link>): readonly WithdrawalKind[] {
  return protections.filter((field) => field in kept).map((field) => kinds[field]);
}

/** Returns the bans that match a link, in the form of a block's cause. */
export type BanFinder = (link: Partial<Link>) => readonly string[];

export function banFinder(bans: readonly Ban[]): BanFinder {
  const causes = new Set(bans.map(({ kind, value }) => `${kind}:${value}`));
  const causesOfHost = ({ url }: { readonly url: string }): readonly string[] => {
    const labels = hostNameOf(URL.parse(url)?.hostname ?? '').split('.');
    return labels.map((_, i) => `host:${i === 0 ? '' : '*.'}${labels.slice(i).join('.')}`);
  };
  return (link) =>
    causes.size === 0
      ? []
      : [...destinationsOf(link).flatMap(causesOfHost), `owner:${link.creatorId ?? ''}`].filter((cause) =>
          causes.has(cause),
        );
}
