// SPDX-License-Identifier: Apache-2.0
// The reasons why click statistics may not be exact, with the texts that the API reference and the CLI show.

export const caveatTexts = {
  utcBreakdowns:
    'in an upgraded cluster, older bots, previews, QR scans and breakdowns are stored per UTC day, so they include some hours outside the period',
  roundedOffset:
    'in an upgraded cluster, older clicks are stored per UTC hour, so their days start up to 30 minutes from midnight in this time zone',
  filterIncomplete: 'visits are not included if they lack a detail that a filter needs',
  totalsUnfiltered: 'filters apply only to the period, so the all-time totals include all visits',
  destinationAssumed:
    'some clicks did not record their destination, or the UTM values that a rule inherits, so they are selected by the current URL of their link',
  retention: 'the period starts before the oldest day that clicks.keepDays retains',
  linksOmitted:
    'some matching links are not included, because the selection is too large or the search index is incomplete',
  importsOmitted: 'the all-time total may lack imported clicks, because the search index is incomplete or disabled',
  topLinksIncomplete: 'the top links may lack a link, because not all links could be examined',
} as const;

export type Caveat = keyof typeof caveatTexts;
