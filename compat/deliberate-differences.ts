// SPDX-License-Identifier: Apache-2.0
// Every way in which this release deliberately differs from the last one. See "Deliberate differences" in README.md.

/** One cause of differences in generated histories. */
export interface KnownDifference {
  /** Matches lines such as `blockLink: getLink(root) disabled: false → true`, which start with the step. */
  readonly pattern: RegExp;
  /** Must match the history so far, if the same difference could have another cause. */
  readonly after?: RegExp;
  /** Set if the two clusters have different data afterwards, so that later results cannot be compared. */
  readonly diverges?: true;
}

interface DeliberateDifference {
  /** Words that identify one row of the upgrade table in this release's section of CHANGELOG.md. */
  readonly step: string;
  /** The lines that tools/compat/interfaces.test.ts reports. */
  readonly interfaces?: readonly string[];
  /** What each changed case of released-results.e2e.ts returns now, by the name of the case. */
  readonly results?: Readonly<Record<string, object>>;
  /** What each changed request of released-client.e2e.ts returns now, by the name that the test reports. */
  readonly requests?: Readonly<Record<string, object>>;
  /** The differences that histories.e2e.ts reports, each with a history in which it occurs. */
  readonly histories?: readonly (KnownDifference & { readonly example: string })[];
}

export const deliberateDifferences: readonly DeliberateDifference[] = [
  {
    step: 'A cluster below feature level 11 is raised to it automatically',
    interfaces: ['http > read schemas > AuditStatus > state > no longer has the value "belowLevel"'],
  },
  {
    step: 'Omitting `spec.replicas`',
    interfaces: [
      'charts > shortlink-cluster > values > spec > replicas > default changed from 3 to none',
      'charts > shortlink-cluster > defaults > spec.replicas > was removed',
      'resource > v1alpha1 > spec > replicas > default changed from 3 to none',
    ],
  },
  {
    step: 'accept connections for ten seconds',
    interfaces: [
      'charts > shortlink-cluster > values > spec > shutdown > lameDuck > default changed from "2s" to "10s"',
      'resource > v1alpha1 > spec > shutdown > lameDuck > default changed from "2s" to "10s"',
    ],
  },
  {
    step: 'New ShortLinkClusters with `spec.oidc` have no invitations by default',
    interfaces: [
      'charts > shortlink-cluster > values > spec > signIn > invitations > default changed from true to none',
      'resource > v1alpha1 > spec > signIn > invitations > default changed from true to none',
    ],
  },
  {
    step: 'The operator no longer adapts to old images and feature levels',
    interfaces: [
      'conditions > conditions > DomainsSynced > LevelTooLow > was removed',
      'objects > objects > StatefulSet links > pods > annotations > shortlink.dev/ports-pending > was removed',
      'objects > labels and annotations > shortlink.dev/ports-pending > was removed',
    ],
  },
  {
    step: 'Every API operation rejects a query parameter that it does not know',
    requests: Object.fromEntries(
      ['1', '0', '-1', 'x', '1.0', '99999', '1&limit=1'].map((value) => [
        `GET /links/a?ignored=${value}`,
        { status: 422, shape: { field: 'ignored' } },
      ]),
    ),
  },
  {
    step: 'A filtered export includes expired links',
    histories: [
      {
        pattern: /^reads: exportLinks\(root (?:domain|creatorId) \S+\) links\.length: .*\(more\)$/,
        after: /how=expire/,
        example: 'createLink; stopLink how=expire; wait',
      },
    ],
  },
  {
    step: 'The audit log is on by default',
    interfaces: [
      'charts > shortlink-cluster > values > spec > events > keepDays > default changed from 0 to 90',
      'options > node > events.keepDays > default changed from 0 to 90',
      'resource > v1alpha1 > spec > events > keepDays > default changed from 0 to 90',
    ],
  },
  {
    step: 'A node does not start if its peer port is outside loopback',
    interfaces: ['options > node > peer.address > default changed from "0.0.0.0:8083" to none'],
  },
  {
    step: 'A shared report does not reveal the code of a link with a visit limit',
    histories: [
      {
        pattern: /: readSharedReport\(.*\) (?:topLinks|code: )/,
        after: /option=maxVisits/,
        example: 'createLink; addClicks; setOption option=maxVisits; shareDomain of=all',
      },
    ],
  },
  {
    step: '`auth.strictHostCheck` defaults to true',
    interfaces: ['options > node > auth.strictHostCheck > default changed from false to true'],
  },
  {
    step: 'An import that updates links keeps those that were created, changed or deleted here',
    interfaces: ['commands > shortlink > import > --keep-edits > default changed from false to true'],
  },
  {
    step: 'An import does not merge the links of several hosts',
    interfaces: ['http > sent schemas > RowSource > missingDomain > was removed'],
    histories: [
      {
        pattern: /^importFile: shortlink import\(.*\) (?:status: 0 → 2|invalid: |created: )/,
        after: /removeDomain/,
        diverges: true,
        example: 'addDomain; createLink domain=a.example; exportFile; removeDomain; importFile',
      },
    ],
  },
  {
    step: "An unknown word in an import's flag column makes its row invalid",
    interfaces: ['disabled', 'forwardQuery', 'forwardPath', 'confirmVisit'].map(
      (name) => `http > sent schemas > RowSource > uncertainFields > [] > no longer has the value "${name}"`,
    ),
    results: {
      'import unknown-word.csv': { exitCode: 2 },
      'visit offer as curl/8': { status: 302 },
    },
  },
  {
    step: 'An import creates aliases for rows that lead to other rows',
    interfaces: ['commands > shortlink > import > --keep-aliases > default changed from false to true'],
    results: { 'import owners.csv': { links: [{ creatorId: 'team:marketing' }] } },
  },
  {
    step: 'An import that leaves links out fails',
    results: { 'import visits.json': { first: { exitCode: 2 }, links: [] } },
    histories: [
      {
        pattern: /^import(?:File|FromStaging): shortlink import\(.*\) status: 0 → 4$/,
        example: 'createLink; exportFile; blockLink; importFile',
      },
    ],
  },
  {
    step: 'An imported row is a conflict if visitors would notice any difference from its link',
    histories: [
      {
        pattern:
          /^importFile: shortlink import\(.*\) (?:exists: |conflict: |rows\.length: |rows\[\]\.status: "exists" → "conflict")/,
        after: /importFile mode=(?:skip|rename)/,
        example: 'createLink; exportFile; setOption; importFile mode=skip',
      },
    ],
  },
  {
    step: 'An imported row with a code and a past expiry becomes an expired link',
    histories: [
      {
        pattern: /^importFile: shortlink import\(.*\) (?:skipped: |exists: |conflict: |rows\b)/,
        after: /how=expire.*; wait/,
        example: 'createLink; stopLink how=expire; wait; exportFile; importFile',
      },
      {
        pattern: /^importFile: shortlink import\(.*\) updated: /,
        after: /how=expire.*; wait/,
        diverges: true,
        example: 'createLink; stopLink how=expire; exportFile; editLink; wait; importFile',
      },
    ],
  },
  {
    step: 'The click total of a Bitly row goes to its custom link',
    results: {
      'import bitly.csv': {
        links: [
          { code: '3abc', clicks: 0 },
          { code: 'custom', clicks: 42 },
        ],
      },
    },
  },
  {
    step: '`key scan` and `link tags` list everything',
    interfaces: [
      'commands > shortlink > link tags > --limit > default changed from 100 to none',
      'commands > shortlink > key scan > --limit > default changed from 1000 to 0',
      'commands > shortlink > scan > --limit > default changed from 1000 to 0',
    ],
  },
  {
    step: 'A filter that no link or visit can have is rejected',
    results: Object.fromEntries(
      [
        'links:search?url=example.org',
        'links:search?tag=a,b',
        'links:search?domain=unknown.example',
        'links:export?domain=unknown.example',
        ...['browser=other', 'rule=other', 'domain=unknown.example'].map(
          (filter) => `clicks?${filter}&from=2024-03-10&to=2024-03-10`,
        ),
      ].map((path) => [`GET ${path}`, { status: 422 }]),
    ),
  },
  {
    step: 'The trash lists every link that can be restored',
    interfaces: ['commands > shortlink > link trash > --include-retained > default changed from false to true'],
  },
  {
    step: 'Statistics have the console',
    interfaces: [
      'commands > shortlink > link stats > --include-imported > default changed from false to true',
      'http > read schemas > LinkClicks > total > may now be absent',
    ],
  },
  {
    step: '`--unused-since` omits new and scheduled links',
    interfaces: [
      'commands > shortlink > link search > --omit-new > default changed from false to true',
      'commands > shortlink > attention list > --view > default changed from "all" to "mine"',
    ],
  },
  {
    step: 'Links that cannot work are rejected',
    interfaces: [
      'charts > shortlink-cluster > values > spec > links > rejectOwnPath > default changed from false to true',
      'charts > shortlink-cluster > values > spec > redirect > statusWithQuery > default changed from false to true',
      'options > node > links.rejectOwnPath > default changed from false to true',
      'options > node > redirect.statusWithQuery > default changed from false to true',
      'resource > v1alpha1 > spec > links > rejectOwnPath > default changed from false to true',
      'resource > v1alpha1 > spec > redirect > statusWithQuery > default changed from false to true',
    ],
  },
  {
    step: 'Every cluster keeps expired links indefinitely',
    interfaces: ['options > node > links.keepExpiredDays > default changed from none to 0'],
  },
  {
    step: '`backup create` and `cluster keep-history` wait for their backup',
    interfaces: [
      'commands > shortlink > backup create > --wait > default changed from false to true',
      'commands > shortlink > backup verify > --wait > default changed from false to true',
      'commands > shortlink > backup delete > --wait > default changed from false to true',
      'commands > shortlink > cluster keep-history > --wait > default changed from false to true',
      'commands > kubectl shortlink > backup create > --wait > default changed from false to true',
      'commands > kubectl shortlink > backup verify > --wait > default changed from false to true',
      'commands > kubectl shortlink > backup delete > --wait > default changed from false to true',
    ],
  },
  {
    step: '`backup delete --replaced` is removed',
    interfaces: [
      'commands > shortlink > backup delete > --replaced > was removed',
      'http > operations > GET /api/v1/admin/backups:abandoned > request > query cluster > is now required',
    ],
  },
  {
    step: 'With `oidc.issuer`, invitations are off by default',
    interfaces: ['options > node > auth.invitations > default changed from true to none'],
  },
  {
    step: 'The holders of keys are listed as people',
    interfaces: [
      'commands > shortlink > user list > --key-holders > was removed',
      'feature-outputs > user list > users > [] > keyIdsAboveRole > was removed',
      'http > read schemas > OwnerCandidate > keysOnly > was removed',
      ...['emailOutdated', 'keyIdsAboveRole', 'keysOnly', 'changedKeys', 'alsoDisabledIds'].map(
        (field) => `http > read schemas > User > ${field} > was removed`,
      ),
    ],
    histories: [{ pattern: /^\w+: listUsers\(root[^)]*\) users\S*\.keyIdsAboveRole: /, example: 'invite' }],
  },
  {
    step: "A key for an address, `person:…` or `user:ID` has at most its person's access",
    histories: [
      {
        pattern: /^\w+: \w+\(\w+-held-key\S*[^)]*\) /,
        after: /keyForPerson/,
        diverges: true,
        example: 'invite; keyForPerson role=admin',
      },
    ],
  },
  {
    step: 'An owner filter must name a team or user that exists or has links',
    histories: [{ pattern: /^reads: \w+\(root creatorId \S+\) status: 200 → 422$/, example: 'deleteTeam' }],
  },
  {
    step: 'A new account at the address of a disabled or banned person',
    histories: [
      {
        pattern: /^singleSignOn: finishSignIn\(\w+\) status: 30\d → 403$/,
        after: /disable.*changeProvider|changeProvider.*disable/,
        diverges: true,
        example: 'singleSignOn; disable; changeProvider; singleSignOn',
      },
      {
        pattern: /^singleSignOn: (?:importLinks|listBans)\(/,
        after: /banPerson/,
        diverges: true,
        example: 'singleSignOn; banPerson; changeProvider; singleSignOn',
      },
    ],
  },
  {
    step: 'An address that a sign-in or merge has confirmed is not listed as unverified',
    histories: [
      {
        pattern: /\bemailUnverified: true → undefined$/,
        after: /verified=false.*merge/,
        example: 'invite; singleSignOn verified=false; merge',
      },
    ],
  },
  {
    step: 'Offboarding no longer follows addresses',
    histories: [
      // A first invitation also adopted the ID that exports of release 0.7 have.
      {
        pattern: /^\w+: [^(]+\([^)]*\) \S*(?:formerIds|formerCreatorIds|creatorIds)(?:\.length)?: /,
        example: 'invite',
      },
      // Release 0.10 also repeated a merged person's ID, and its audited scan, for each former ID.
      {
        pattern: /^(?:banPerson: shortlink ban add|reads: listEvents)\(root\) (?:values|events)\.length: .*\(fewer\)$/,
        after: /merge.*banPerson[^;]* via=cli/,
        example: 'invite; singleSignOn verified=unknown; merge; banPerson via=cli',
      },
      {
        pattern: /^(?:disable|deleteUser): /,
        after: /singleSignOn[^;]* verified=unknown(?!.*; merge)/,
        diverges: true,
        example: 'invite; singleSignOn verified=unknown; disable who=ann+',
      },
      {
        pattern: /^reads: getUserIntegrations\([^)]*\) \S+: .*(?:→ undefined|\(fewer\))$/,
        after: /singleSignOn[^;]* verified=unknown/,
        example:
          'singleSignOn role=admin verified=unknown; invite who=joann as=ann-session; changeProvider; singleSignOn',
      },
    ],
  },
];
