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
    step: 'accept connections for ten seconds',
    interfaces: [
      'charts > shortlink-cluster > values > spec > shutdown > lameDuck > default changed from "2s" to "10s"',
      'resource > v1alpha1 > spec > shutdown > lameDuck > default changed from "2s" to "10s"',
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
    step: '`auth.strictHostCheck` defaults to true',
    interfaces: ['options > node > auth.strictHostCheck > default changed from false to true'],
  },
  {
    step: '`key scan` and `link tags` list everything',
    interfaces: [
      'commands > shortlink > link tags > --limit > default changed from 100 to none',
      'commands > shortlink > key scan > --limit > default changed from 1000 to 0',
      'commands > shortlink > scan > --limit > default changed from 1000 to 0',
    ],
  },
];
