// SPDX-License-Identifier: Apache-2.0
// Groups the clicks of links by the UTM values that the links had for each visit.
import { byUtmField, utmMatcher } from '../../../../ports/utm-values.ts';
import type { UtmField } from '../../../../ports/utm-values.ts';
import { assumesUtm, selectsTargets, utmOfTarget, utmValuesOf } from '../read/attribution.ts';
import type { LinkFacts, TargetSelector } from '../read/attribution.ts';
import { addClicks, rankedSums } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';

export interface LinkTargets {
  readonly link: LinkFacts;
  /** See `PeriodSums.targetsOf`. */
  readonly targets: readonly Share[];
}

export function utmShares(links: readonly LinkTargets[]): Readonly<Record<UtmField, readonly Share[]>> {
  const sums = byUtmField(() => new Map<string, number>());
  for (const { link, targets } of links) {
    for (const { name, clicks } of targets) {
      const utm = utmOfTarget(link, name);
      addClicks(sums.utmSource, utm.utmSource, clicks);
      addClicks(sums.utmMedium, utm.utmMedium, clicks);
      addClicks(sums.utmCampaign, utm.utmCampaign, clicks);
    }
  }
  return byUtmField((field) => rankedSums(sums[field]));
}

/** Returns the targets whose attribution may be wrong, because they were not recorded and their link has changed. */
export function assumedTargets(links: readonly LinkTargets[]): readonly Share[] {
  const edited = links.filter(({ link }) => link.isEdited);
  return edited.flatMap(({ link, targets }) => targets.filter(({ name }) => assumesUtm(link, name)));
}

/** Returns whether the selection may be wrong because of `assumedTargets`. */
export function selectsAssumed(selector: TargetSelector, links: readonly LinkTargets[]): boolean {
  return selectsTargets(selector) && assumedTargets(links).length > 0;
}

/** Returns whether the all-time totals of the links may include clicks that the selector rejects. */
export function hasOtherTargets(selector: TargetSelector, links: readonly LinkTargets[]): boolean {
  if (!selectsTargets(selector)) return false;
  const isSelected = utmMatcher(selector);
  return (
    (selector.destination ?? []).length > 0 ||
    links.some(({ link }) => link.lacksDestinations || utmValuesOf(link).some((values) => !isSelected(values)))
  );
}
