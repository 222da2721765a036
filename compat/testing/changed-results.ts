// SPDX-License-Identifier: Apache-2.0
// The cases whose result intentionally differs from that of a release. See "Results" in compat/README.md.
import type { ReleasedVersion } from '../tools/releases.ts';

interface ChangedResult {
  /** A passage of the changelog. */
  readonly reason: string;
  readonly releases: readonly ReleasedVersion[];
  readonly cases: readonly string[];
  /** What the result must contain now. It is required if no release has the current result. */
  readonly result?: object;
}

const day = '--from 2024-03-10 --to 2024-03-10';
const dayQuery = 'from=2024-03-10&to=2024-03-10';

export const changedResults: readonly ChangedResult[] = [
  {
    reason: 'Query forwarding, destinations for iOS and Android, and the targets of hyperlinks were dropped.',
    releases: ['0.3.0'],
    cases: ['import shlink.csv', 'import dub.csv'],
  },
  {
    reason: 'A create returns only the short URL if its `Accept` header prefers `text/plain` to JSON.',
    releases: ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'],
    cases: ['POST links as-text'],
  },
  {
    reason: '`link export-clicks --out` writes NDJSON if the name ends in',
    releases: ['0.5.0'],
    cases: [`link export-clicks hello ${day} --out clicks.json`],
  },
  {
    reason: 'An import asks whether `Keyword`, `Source` or `Path` is the code',
    releases: ['0.4.0', '0.5.0'],
    cases: ['import url-keyword.csv'],
  },
  {
    reason: 'An import reads `Source` and `Campaign` as UTM values',
    releases: ['0.4.0', '0.5.0'],
    cases: ['import source-campaign.csv', 'import named-columns.csv'],
  },
  {
    reason: 'The `selection` rows in the CSV of statistics have the count 0',
    releases: ['0.6.0'],
    cases: [`link stats hello ${day} --output csv`, `GET clicks?code=hello&${dayQuery}&format=csv`],
  },
  {
    reason: 'A filter that can never match returns its empty result',
    releases: ['0.6.0'],
    cases: [
      'GET links:search?url=example.org',
      'GET links:search?tag=a,b',
      'GET links:search?domain=unknown.example',
      'GET links:export?domain=unknown.example',
      `GET clicks?browser=other&${dayQuery}`,
      `GET clicks?rule=other&${dayQuery}`,
      `GET clicks?domain=unknown.example&${dayQuery}`,
    ],
  },
  {
    reason: 'A campaign includes the clicks of rules and templates that have no UTM values.',
    releases: ['0.6.0'],
    cases: [`GET clicks?utmCampaign=launch&${dayQuery}`],
  },
  {
    reason: '`link export-clicks --out` starts a CSV file with a byte order mark.',
    releases: ['0.5.0'],
    cases: [`link export-clicks hello ${day} --out clicks.csv`],
  },
  {
    reason: 'An import keeps a `creatorId` column as written, and outside a terminal any owner.',
    releases: ['0.6.0'],
    cases: ['import creator-ids.csv', 'import owners.csv'],
  },
  {
    reason: 'Lists such as `keyword,url,campaign` and `source,url` keep their codes without a question.',
    releases: ['0.6.0'],
    cases: ['import keyword-campaign.csv', 'import source-url.csv'],
  },
  {
    reason: 'no longer overwrite the UTM values of a finished URL',
    releases: ['0.5.0', '0.6.0'],
    cases: ['import labels.csv'],
    result: { first: { exitCode: 0 }, links: [{ url: 'https://example.com/?utm_source=fb&utm_campaign=sale' }] },
  },
  {
    reason: 'A formula error, such as `#REF!` or `#N/A`, in an imported column makes its row invalid.',
    releases: ['0.5.0', '0.6.0'],
    cases: ['import formula-error.csv'],
    result: { first: { exitCode: 2 }, links: [] },
  },
];

interface ChangedOutcome {
  /** A passage of the changelog. */
  readonly reason: string;
  readonly request: readonly [line: string, body: object];
  readonly outcome: object;
}

/** The requests of released-client.e2e.ts whose outcome differs from that of every release. */
export const changedOutcomes: readonly ChangedOutcome[] = [
  {
    reason: 'An import reports `conflict` instead of `exists` if visitors of the link get something other',
    request: ['POST /links:import', { links: [{ url: 'https://example.com/', code: 'x', clicks: 1 }] }],
    outcome: { status: 200, shape: { results: [{ status: 'conflict', code: 'string' }] } },
  },
];
