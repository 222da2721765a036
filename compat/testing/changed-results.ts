// SPDX-License-Identifier: Apache-2.0
// The cases whose result intentionally differs from that of a release. See "Results" in compat/README.md.
import type { ReleasedVersion } from '../tools/releases.ts';

/** Two releases have different results, so programs for one of them must break. */
interface Conflict {
  /** The release whose result is the current one. */
  readonly kept: ReleasedVersion;
  readonly difference: string;
  /** How to get the other result, unless that was an error or malformed. */
  readonly option?: string;
}

/** `wrong` says what the former result lost, exposed or falsely confirmed. The change may cover only those inputs. */
type Justification = { readonly wrong: string } | { readonly conflict: Conflict };

export type Change = Justification & {
  /** The releases whose result is not kept. */
  readonly releases: readonly ReleasedVersion[];
  /** The passage of `CHANGELOG.md` that tells users about the change, word for word. */
  readonly changelog: string;
};

type ChangedResult = Change & {
  readonly cases: readonly string[];
  /** What the result must contain now. It is required if no release has the current result. */
  readonly result?: object;
};

const day = '--from 2024-03-10 --to 2024-03-10';
const dayQuery = 'from=2024-03-10&to=2024-03-10';

export const changedResults: readonly ChangedResult[] = [
  {
    wrong:
      'The import silently dropped query forwarding and the destinations for devices, so visitors reached the wrong page.',
    releases: ['0.3.0'],
    changelog: 'Query forwarding, destinations for iOS and Android, and the targets of hyperlinks were dropped.',
    cases: ['import shlink.csv', 'import dub.csv'],
  },
  {
    conflict: {
      kept: '0.6.0',
      difference: 'A create that prefers text/plain returns the short URL instead of JSON.',
      option: 'Accept: application/json',
    },
    releases: ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'],
    changelog: 'A create returns only the short URL if its `Accept` header prefers `text/plain` to JSON.',
    cases: ['POST links as-text'],
  },
  {
    conflict: {
      kept: '0.6.0',
      difference: 'A click export to a .json file is NDJSON instead of CSV.',
      option: '--format csv',
    },
    releases: ['0.5.0'],
    changelog: '`link export-clicks --out` writes NDJSON if the name ends in `.json`',
    cases: [`link export-clicks hello ${day} --out clicks.json`],
  },
  {
    conflict: {
      kept: '0.6.0',
      difference: 'An import of a possible campaign sheet asks whether Keyword is the code.',
      option: '--columns code=',
    },
    releases: ['0.4.0', '0.5.0'],
    changelog: 'An import asks whether `Keyword`, `Source` or `Path` is the code',
    cases: ['import url-keyword.csv'],
  },
  {
    conflict: {
      kept: '0.6.0',
      difference: 'An import reads Source and Campaign as UTM values instead of ignoring them.',
      option: '--ignore',
    },
    releases: ['0.4.0', '0.5.0'],
    changelog: 'An import reads `Source` and `Campaign` as UTM values even without a `Medium`',
    cases: ['import source-campaign.csv', 'import named-columns.csv'],
  },
  {
    conflict: { kept: '0.5.0', difference: 'The count column of statistics has only numbers.' },
    releases: ['0.6.0'],
    changelog: 'The `selection` rows in the CSV of statistics have the count 0',
    cases: [`link stats hello ${day} --output csv`, `GET clicks?code=hello&${dayQuery}&format=csv`],
  },
  {
    conflict: { kept: '0.5.0', difference: 'A filter that can never match returns an empty result instead of 422.' },
    releases: ['0.6.0'],
    changelog: 'A filter that can never match returns its empty result instead of 422.',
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
    wrong: 'A campaign omitted the clicks of its links that went to a rule without UTM values.',
    releases: ['0.6.0'],
    changelog: 'A campaign includes the clicks of rules and templates that have no UTM values.',
    cases: [`GET clicks?utmCampaign=launch&${dayQuery}`],
  },
  {
    conflict: { kept: '0.6.0', difference: 'A CSV file of clicks starts with a byte order mark.', option: '--no-bom' },
    releases: ['0.5.0'],
    changelog: '`link export-clicks --out` starts a CSV file with a byte order mark.',
    cases: [`link export-clicks hello ${day} --out clicks.csv`],
  },
  {
    conflict: {
      kept: '0.5.0',
      difference: 'An import outside a terminal keeps owners as written.',
      option: '--match-owners',
    },
    releases: ['0.6.0'],
    changelog: 'An import keeps a `creatorId` column as written',
    cases: ['import creator-ids.csv', 'import owners.csv'],
  },
  {
    conflict: { kept: '0.5.0', difference: 'A list with a keyword or source column is imported without a question.' },
    releases: ['0.6.0'],
    changelog: 'Lists such as `keyword,url,campaign` and `source,url` keep their codes without a question.',
    cases: ['import keyword-campaign.csv', 'import source-url.csv'],
  },
  {
    wrong: 'Labels in the file replaced the UTM values of a finished URL, so clicks went to the wrong campaign.',
    releases: ['0.5.0', '0.6.0'],
    changelog: 'labels under `Source` or `Campaign` no longer overwrite the UTM values of a finished URL',
    cases: ['import labels.csv'],
    result: { first: { exitCode: 0 }, links: [{ url: 'https://example.com/?utm_source=fb&utm_campaign=sale' }] },
  },
  {
    wrong: 'A formula error was published as a UTM value.',
    releases: ['0.5.0', '0.6.0'],
    changelog: 'A formula error, such as `#REF!` or `#N/A`, in an imported column makes its row invalid.',
    cases: ['import formula-error.csv'],
    result: { first: { exitCode: 2 }, links: [] },
  },
  {
    conflict: {
      kept: '0.6.0',
      difference: 'A row exists although its link has an option that the row lacks.',
      option: '--strict',
    },
    releases: ['0.7.0'],
    changelog: "An import reports `exists` if the link has the row's destination",
    cases: ['import growing.csv'],
  },
  {
    conflict: { kept: '0.8.0', difference: 'An unknown word in a flag column also changes an existing link.' },
    releases: ['0.9.0'],
    changelog:
      'An unknown word in a flag column, such as `phishing` under `disabled`, counts as true for existing links too',
    cases: ['import unknown-word.csv', 'visit offer as curl/8'],
  },
  {
    conflict: { kept: '0.8.0', difference: 'A larger list beside one named links is reported, and stops no import.' },
    releases: ['0.9.0'],
    changelog: 'A JSON or YAML file is imported although it has a larger list beside its links',
    cases: ['import visits.json'],
  },
  {
    conflict: {
      kept: '0.8.0',
      difference: 'An app whose header names its system matches device rules.',
      option: 'User-Agent: ShortlinkApp',
    },
    releases: ['0.9.0'],
    changelog: 'Apps that matched device rules in 0.8',
    cases: [
      'visit app as Dalvik/2.1.0 (Linux; U; Android 14; Pixel 8 Build/AP2A.240805.005)',
      'visit app as App/1.0 (iPhone; iOS 17.4; Scale/3.00)',
    ],
  },
];

type ChangedOutcome = Change & {
  readonly request: readonly [line: string, body: object];
  readonly outcome: object;
};

/** The requests of released-client.e2e.ts whose outcome differs from that of a release. */
export const changedOutcomes: readonly ChangedOutcome[] = [
  {
    conflict: {
      kept: '0.6.0',
      difference: 'A row exists although its link has an option that the row lacks.',
      option: '--strict',
    },
    releases: ['0.7.0'],
    changelog: "An import reports `exists` if the link has the row's destination",
    request: ['POST /links:import', { links: [{ url: 'https://example.com/', code: 'x', clicks: 1 }] }],
    outcome: { status: 200, shape: { results: [{ status: 'exists', code: 'string' }] } },
  },
];
