// SPDX-License-Identifier: Apache-2.0
// Declares what a restore does with each kind of record, so that a new kind does not compile without a decision (M-I23).
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';

interface RecordRule {
  /**
   * How the record is compared with newer states. `withdrawn-access.ts` has a rule for each kind that decides `access`, and
   * `withdrawn-links.ts` reads the records that belong to a `link` together with it. Any other record is rolled back.
   */
  readonly compared?: 'access' | 'link';
  /** What happens to the record if a newer state has purged its link or erased its owner. See `erased-records.ts`. */
  readonly erased?: 'deleted' | 'clicks' | 'head' | 'redacted' | 'marker' | 'unlisted' | 'report';
}

const access = { compared: 'access' } as const;
const rolledBack = {};

const recordRules = {
  apiKey: access,
  session: access,
  user: access,
  deactivation: access,
  team: access,
  // A cluster that was restored from an earlier state may never have had the reports of what it erased.
  sharedReport: { ...access, erased: 'report' },
  webhook: access,

  linkHistory: { compared: 'link' },
  linkVisits: { compared: 'link', erased: 'deleted' },
  linkPurge: { compared: 'link', erased: 'marker' },
  formerDestinations: { erased: 'deleted' },
  linkFlag: { erased: 'deleted' },
  dismissal: { erased: 'deleted' },
  seriesHead: { erased: 'head' },
  seriesBucket: { erased: 'clicks' },
  clickRow: { erased: 'clicks' },
  event: { erased: 'redacted' },
  linkOrigin: { erased: 'redacted' },
  externalId: { erased: 'unlisted' },

  // These grant nothing. The provider's decisions take effect through `user` and `deactivation`.
  scimUser: rolledBack,
  scimGroup: rolledBack,
  // These are stored by node ID, and the restored cluster has new nodes.
  signInOptions: rolledBack,
  // This key never changes, and a token that is derived from it works only with its report.
  reportKey: rolledBack,
  // The heads and the purge markers hide the erased clicks in these, until a merge drops them.
  clickSegment: rolledBack,
  clickFloor: rolledBack,

  // A run has no field that a purge erases.
  eventRun: rolledBack,

  // These index other rows, or record the progress of work on them.
  indexEntry: rolledBack,
  indexProgress: rolledBack,
  reuseKey: rolledBack,
  linkAlias: rolledBack,
  aliasScan: rolledBack,
  expiredLinkScan: rolledBack,
  eventPurge: rolledBack,
  webhookCursor: rolledBack,
  countWriter: rolledBack,
  backupState: rolledBack,

  submittedForm: rolledBack,
  unknownCodes: rolledBack,
  topic: rolledBack,
  consumerGroup: rolledBack,
  utmPreset: rolledBack,
  qrDesign: rolledBack,
} as const satisfies Record<RecordKind, RecordRule>;

export type Erasure = NonNullable<RecordRule['erased']>;

export type AccessKind = {
  [Kind in RecordKind]: (typeof recordRules)[Kind] extends typeof access ? Kind : never;
}[RecordKind];

export function kindsWith<Part extends keyof RecordRule>(part: Part, value: RecordRule[Part]): readonly RecordKind[] {
  const rules: Record<RecordKind, RecordRule> = recordRules;
  return (Object.keys(rules) as RecordKind[]).filter((kind) => rules[kind][part] === value);
}
