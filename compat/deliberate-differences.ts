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
  /** Words that identify one row of the upgrade tables in this release's section of CHANGELOG.md. */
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
    step: '`user sign-out` and removal from a SCIM group suspend',
    histories: [
      {
        pattern: /^(?:signOutUser: |reads: listEvents\()/,
        after: /signOutUser/,
        example: 'invite; personalKey; signOutUser; inviteAgain',
      },
    ],
  },
  {
    step: 'also continues a person of a former provider',
    histories: [
      {
        pattern: /^singleSignOn: (?:getSession\(.*\) (?:userId|creatorId)|.* status): /,
        after: /changeProvider|banPerson|disable|deactivate/,
        diverges: true,
        example: 'singleSignOn; changeProvider; singleSignOn',
      },
      {
        pattern: /^singleSignOn: listBans\(root\) bans\.length: \d+ → \d+ \(more\)$/,
        after: /banPerson/,
        diverges: true,
        example: 'invite; banPerson; singleSignOn',
      },
    ],
  },
  {
    step: 'A SCIM deactivation outlasts a change',
    histories: [
      {
        pattern: /^changeProvider: listUsers\(.*\.disabled: false → true$/,
        diverges: true,
        example: 'singleSignOn; deactivate; changeProvider',
      },
    ],
  },
  {
    step: 'A key that was created for a person acts as that person',
    histories: [
      {
        pattern: /getSession\(.*held-key.*\) name: |\.actor: "step\d+" → "user:\w+"$/,
        after: /keyForPerson/,
        example: 'invite; keyForPerson',
      },
    ],
  },
  {
    step: '`remainingAccess` also names webhooks',
    histories: [
      {
        pattern: /remaining(?:Access|Keys|WebhookIds)\.length: \d+ → \d+ \(more\)$/,
        example: 'invite role=admin; serviceKey; serviceKey application=yes; disable',
      },
    ],
  },
  {
    step: 'Deleting a person removes them from every team',
    histories: [
      {
        pattern: /listTeams\(.*\.members\.length: \d+ → \d+ \(fewer\)$/,
        after: /deleteUser/,
        example: 'singleSignOn; joinTeam; deleteUser',
      },
    ],
  },
  {
    step: 'no longer puts the links of an unknown host on the default domain',
    results: Object.fromEntries(
      ['bitly', 'shlink', 'dub'].map((name) => [
        `import ${name}.csv`,
        { first: { exitCode: 2, output: { created: 0 } } },
      ]),
    ),
  },
  {
    step: 'retires the hosts even if the domain has no links',
    histories: [
      {
        pattern: /^(?:removeDomain|setHosts): listDomains\(root\) retiredHosts\.length: \d+ → \d+ \(more\)$/,
        diverges: true,
        example: 'addDomain; removeDomain',
      },
      { pattern: /getDomainUsage\(.*\) retiresHosts: false → true$/, example: 'addDomain' },
    ],
  },
  {
    step: "only an application's own key can purge",
    histories: [
      {
        pattern: /^purgeOwn: .* status: (?:200 → 403|0 → \d)$/,
        example: 'invite; createLink as=ann-session; purgeOwn link=menu as=ann-session',
        diverges: true,
      },
    ],
  },
  {
    step: '`spec.backup.interval` defaults to the longest gap',
    interfaces: [
      'charts > shortlink-cluster > values > spec > backup > interval > default changed from "24h" to none',
      'resource > v1alpha1 > spec > backup > interval > default changed from "24h" to none',
    ],
  },
  {
    step: 'A create with an `externalId` is a conflict',
    histories: [
      {
        pattern: /^repeatCreate: .* status: (?:200 → 409|0 → 4)$/,
        example: 'createWithId; stopLink how=disable; repeatCreate',
      },
    ],
  },
  {
    step: 'A row of an import is a conflict if its link has another card',
    histories: [
      {
        pattern: /^importFile: shortlink import\(.*\) (?:status: 0 → 4$|exists: |conflict: |rows)/,
        after: /changeId/,
        example: 'createWithId; exportFile; changeId id=none; importFile mode=skip',
      },
    ],
  },
  {
    step: 'A visit limit brings a confirmation page',
    results: {
      'import restricted.csv': {
        repeated: { exitCode: 0, output: { exists: 3 } },
        links: [{ code: 'limited', confirmVisit: true, visit: { status: 200 } }, { code: 'locked' }, { code: 'off' }],
      },
    },
  },
  {
    step: 'The disk limits the search index',
    interfaces: [
      'charts > shortlink-cluster > values > spec > search > maxLinks > default changed from 2000000 to none',
      'options > node > search.maxLinks > default changed from 2000000 to 100000000',
      'resource > v1alpha1 > spec > search > maxLinks > default changed from 2000000 to none',
    ],
  },
  {
    step: 'The click index is rebuilt once',
    interfaces: ['options > node > clicks.indexBytes > default changed from 1073741824 to 1099511627776'],
  },
  {
    step: '`chunks.maxCandidates` defaults to 6',
    interfaces: [
      'charts > shortlink-cluster > values > spec > chunks > maxCandidates > default changed from 4 to 6',
      'options > node > chunks.maxCandidates > default changed from 4 to 6',
      'resource > v1alpha1 > spec > chunks > maxCandidates > default changed from 4 to 6',
    ],
  },
  {
    step: '`stream read` prints every message',
    interfaces: ['commands > shortlink > stream read > --limit > default changed from 1000 to 0'],
  },
  {
    step: 'Exports of links and clicks no longer depend on the search index',
    interfaces: ['http > read schemas > ClickExportPage > truncated > was removed'],
  },
  {
    step: 'The metric `shortlink_node_writable`',
    interfaces: ['metrics > shortlink_node_writable > was removed'],
  },
  {
    step: 'reject a team or person that does not exist',
    histories: [
      {
        pattern: /^transfer(?:Link|All): (?:transferLink|shortlink link transfer)\(.*\) status: \d+ → (?:422|2)$/,
        after: /deleteTeam/,
        diverges: true,
        example: 'createLink; deleteTeam; transferLink',
      },
    ],
  },
  {
    step: 'covers all of their creator IDs in the API too',
    histories: [
      {
        pattern:
          /^banPerson: (?:putBan|blockMatchingLinks)\(.*\) (?:value: "[^"]+@[^"]+" → "user:\w+"|remainingAccess: \[\{"kind":"user","id":"\w+"\}\] → undefined)$/,
        after: /banPerson[^;]* by=address[^;]*$/,
        diverges: true,
        example: 'invite; banPerson by=address',
      },
      {
        pattern: /^banPerson: shortlink ban add\(.*\) values\.length: \d+ → \d+ \(fewer\)$/,
        after: /banPerson[^;]* by=address[^;]*$/,
        diverges: true,
        example: 'invite; banPerson by=address via=cli',
      },
      {
        pattern: /^banPerson: putBan\(.*\) status: 200 → 409$/,
        after: /banPerson[^;]* by=address[^;]*$/,
        diverges: true,
        example: 'invite; singleSignOn verified=unknown; banPerson who=ann by=address',
      },
    ],
  },
  {
    step: '`ban add` and `ban remove` send one request',
    histories: [
      {
        pattern:
          /^reads: listEvents\(.*\) events\[admin\.request (?:(?:PUT|DELETE) \/api\/v1\/bans\/owner\/\S+|POST \/api\/v1\/links:blockMatching)\]: /,
        after: /(?:banPerson|liftBan)[^;]* via=cli/,
        example: 'banHost; liftBan via=cli',
      },
    ],
  },
  {
    step: 'With an admin token, an address in `creatorId` selects its person',
    histories: [
      {
        pattern: /^reads: \w+\(root creatorId \S+@\S+\) \w+\.length: 0 → \d+ \(more\)$/,
        example: 'invite; createLink as=ann-session; importForPerson by=address path=menu',
      },
    ],
  },
  {
    step: '`user` commands let the node select the person',
    histories: [
      {
        pattern: /^\w+: shortlink user \w+\(.*\) status: 2 → 0$/,
        after: /verified=false.* by=address[^;]*$/,
        diverges: true,
        example: 'invite; singleSignOn verified=false; joinTeam who=ann by=address via=cli',
      },
      {
        pattern: /^reads: listEvents\(.*\) events\[admin\.request \w+ \/api\/v1\/users\/\{id\}\]: /,
        after: / as=\S+ by=address via=cli/,
        example: 'invite role=viewer; personalKey; changeRole as=ann-personal-key by=address via=cli',
      },
    ],
  },
  {
    step: '`link transfer --from` only warns if both names select the same owner',
    histories: [
      {
        pattern: /^transferAll: shortlink link transfer\(.*\) status: 2 → 0$/,
        after: /transferAll who=([a-z]+)\S* (?:[^;]* )?to=\1[^;]*$/,
        example: 'invite; transferAll to=ann',
      },
    ],
  },
  {
    step: 'a ban stops the links that match it',
    histories: [
      {
        pattern: /^unblockLink: .*status: (?:"\w+" → "blocked"|\d+ → (?:404|410))$/,
        after: /banHost|banPerson/,
        diverges: true,
        example: 'createLink; banHost; unblockLink',
      },
      {
        pattern: /^merge: .*status: (?:"\w+" → "blocked"|\d+ → (?:404|410))$/,
        after: /banPerson/,
        diverges: true,
        example: 'invite; singleSignOn verified=unknown; createLink as=ann-session+; banPerson; merge',
      },
    ],
  },
];
