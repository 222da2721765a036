// SPDX-License-Identifier: Apache-2.0
// The features that users can observe and that depend on the feature level. Error messages, `shortlink level` and
// docs/reference/feature-levels.md are derived from this table.
import {
  aliasRecordLevel,
  attentionLevel,
  attentionTaskLevel,
  actorLevel,
  attributionLevel,
  auditLevel,
  backupLevel,
  backupLockLevel,
  banLevel,
  blockCauseLevel,
  cacheLevel,
  campaignReportLevel,
  clickLevel,
  clickResetLevel,
  clockLevel,
  shortHoldLevel,
  coldExpiryLevel,
  divisionLevel,
  domainHostLevel,
  domainSiteLevel,
  hostMoveLevel,
  domainLevel,
  eventLevel,
  expiredLinkLevel,
  firstLevel,
  invitationLevel,
  personLevel,
  leaseLevel,
  machineLevel,
  managedLevel,
  presetLevel,
  qrDomainLogoLevel,
  queryStatusLevel,
  recordIndexLevel,
  recordLevel,
  redirectSettingLevel,
  regionLevel,
  releaseFor,
  reshardingLevel,
  roomLevel,
  importUpdateLevel,
  linkAliasLevel,
  linkVisitLevel,
  reportDomainLevel,
  reportKeyLevel,
  reportUpdateLevel,
  reuseLevel,
  unambiguousCodeLevel,
  creationOrderLevel,
  rulePercentLevel,
  scimGroupLevel,
  scimLevel,
  searchFilterLevel,
  secretRotationLevel,
  sharedReportLevel,
  signedTokenLevel,
  streamLevel,
  teamLevel,
  userLevel,
  visitOptionLevel,
  webhookLevel,
} from './levels.ts';

export interface LevelRequirement {
  readonly level: number;
  /** A plural noun for messages, such as "streams". */
  readonly feature: string;
  /** The link field that needs the level, if any. */
  readonly field?: string;
}

interface Feature extends LevelRequirement {
  /** The page of the manual that describes it, relative to `docs`. */
  readonly page: string;
}

export const features = {
  linksAndKeys: { level: firstLevel, feature: 'links and keys', page: 'links.md' },
  readLeases: { level: leaseLevel, feature: 'read leases', page: 'guarantees.md#redirects-and-read-leases' },
  streams: { level: streamLevel, feature: 'streams', page: 'streams.md' },
  transactions: { level: streamLevel, feature: 'transactions', page: 'keys.md#transactions' },
  signedTokens: { level: signedTokenLevel, feature: 'signed tokens', page: 'authentication.md#signed-tokens' },
  actors: { level: actorLevel, feature: 'token names in the log', page: 'spec/log-format.md' },
  linkDetails: { level: recordLevel, feature: 'link titles, tags and notes', page: 'links.md' },
  linkOptions: { level: recordLevel, feature: 'link options', page: 'link-options.md' },
  history: { level: recordLevel, feature: 'link history and the trash', page: 'links.md#history-and-undo' },
  purges: { level: recordLevel, feature: 'purges of links', page: 'links.md#history-and-undo' },
  domains: { level: domainLevel, feature: 'domains', page: 'domains.md' },
  codesBeyondAscii: {
    level: domainLevel,
    feature: 'codes with a domain or characters beyond ASCII',
    page: 'domains.md',
  },
  search: { level: recordLevel, feature: 'searches', page: 'search.md' },
  clicks: { level: recordLevel, feature: 'click statistics', page: 'analytics.md' },
  imports: { level: recordLevel, feature: 'imports', page: 'import.md' },
  exports: { level: recordLevel, feature: 'exports', page: 'import.md' },
  apiKeys: { level: recordLevel, feature: 'API keys', page: 'authentication.md#api-keys' },
  sessions: { level: recordLevel, feature: 'sessions', page: 'console.md' },
  ownerPermissions: { level: recordLevel, feature: 'permissions by link owner', page: 'authentication.md' },
  series: { level: recordLevel, feature: 'counters and series', page: 'counters.md' },
  caches: { level: cacheLevel, feature: 'caches', page: 'caches.md' },
  rooms: { level: roomLevel, feature: 'rooms', page: 'rooms.md' },
  topics: { level: recordLevel, feature: 'topics', page: 'consumer-groups.md' },
  backups: { level: backupLevel, feature: 'backups', page: 'operations/backup.md' },
  retentionWindows: { level: backupLevel, feature: 'point-in-time restores', page: 'operations/restore.md' },
  resharding: { level: reshardingLevel, feature: 'splits and merges', page: 'operations/shards.md' },
  regions: { level: regionLevel, feature: 'regions', page: 'operations/regions.md' },
  machines: {
    level: machineLevel,
    feature: 'machines as failure domains',
    page: 'operations/scaling.md#failure-domains',
  },
  users: { level: userLevel, feature: 'users', page: 'sign-in.md' },
  invitations: { level: invitationLevel, feature: 'invitations and assigned roles', page: 'people.md' },
  userMerges: { level: personLevel, feature: 'merges of people', page: 'people.md#merge-duplicates' },
  returningInvitations: {
    level: personLevel,
    feature: 'invitations after single sign-on',
    page: 'people.md#return-to-invitations',
  },
  applicationKeys: {
    level: personLevel,
    feature: 'application keys with an address',
    page: 'reference/address-matching.md#address-keys',
  },
  teams: { level: teamLevel, feature: 'teams', page: 'teams.md' },
  contributorKeys: { level: teamLevel, feature: 'contributor keys', page: 'teams.md' },
  transfers: { level: teamLevel, feature: 'link transfers', page: 'teams.md' },
  blocks: { level: teamLevel, feature: 'blocked links', page: 'abuse.md#block-a-link' },
  events: { level: eventLevel, feature: 'audit events', page: 'audit-log.md' },
  webhooks: { level: webhookLevel, feature: 'webhooks', page: 'webhooks.md' },
  goLinks: { level: visitOptionLevel, feature: 'go links', page: 'go-links.md' },
  confirmationPages: { level: visitOptionLevel, feature: 'confirmation pages', page: 'link-options.md' },
  searchFilters: {
    level: searchFilterLevel,
    feature: 'searches by status, domain or relevance, and their totals',
    page: 'search.md',
  },
  oldestFirst: { level: creationOrderLevel, feature: 'searches with sort=oldest', page: 'search.md#order' },
  backupLocks: {
    level: backupLockLevel,
    feature: 'extensions of Object Locks',
    page: 'operations/backup.md#versioned-and-locked-buckets',
  },
  clickFilters: { level: clickLevel, feature: 'click filters', page: 'analytics.md#read-statistics' },
  clickRetention: {
    level: clickLevel,
    feature: 'deletions of older statistics by clicks.keepDays',
    page: 'analytics.md',
  },
  sharedReports: { level: sharedReportLevel, feature: 'shared reports', page: 'analytics.md' },
  abTests: { level: rulePercentLevel, feature: 'A/B tests', page: 'link-options.md' },
  presets: { level: presetLevel, feature: 'shared presets', page: 'console.md' },
  qrDomainLogos: {
    level: qrDomainLogoLevel,
    feature: 'shared QR designs with the logo of each domain',
    page: 'reference/console.md#qr-code-files',
  },
  expiredLinks: { level: expiredLinkLevel, feature: 'editable expired links', page: 'links.md#expired-links' },
  bans: { level: banLevel, feature: 'bans', page: 'abuse.md#ban-a-host-or-an-owner' },
  domainRestrictions: {
    level: banLevel,
    feature: 'the creators and reserved codes of domains',
    page: 'domains.md#restrict-creators-and-reserve-codes',
  },
  blockCauses: { level: blockCauseLevel, feature: 'causes of blocks', page: 'abuse.md#ban-a-host-or-an-owner' },
  scim: { level: scimLevel, feature: 'SCIM requests', page: 'sign-in.md#deactivate-people-with-scim' },
  scimClaim: {
    level: scimLevel,
    feature: 'sign-ins with oidc.scimClaim',
    page: 'sign-in.md#deactivate-people-with-scim',
  },
  auditorKeys: { level: auditLevel, feature: 'auditor keys', page: 'authentication.md#api-keys' },
  eventDetails: { level: auditLevel, feature: 'credentials and details in audit events', page: 'audit-log.md' },
  division: { level: divisionLevel, feature: 'splits that divide chunks', page: 'operations/shards.md#split-a-shard' },
  secretRotations: { level: secretRotationLevel, feature: 'secret rotations', page: 'webhooks.md#rotate-a-secret' },
  campaignReports: {
    level: campaignReportLevel,
    feature: 'shared reports with a title or campaign',
    page: 'analytics.md#share-statistics',
  },
  ownerReports: {
    level: reportUpdateLevel,
    feature: 'shared reports of all links of an owner',
    page: 'analytics.md#share-statistics',
  },
  reportBrands: {
    level: reportKeyLevel,
    feature: 'shared reports with a chosen brand',
    page: 'analytics.md#share-statistics',
  },
  reportDomains: {
    level: reportDomainLevel,
    feature: 'shared reports that are limited to a domain',
    page: 'analytics.md#limit-a-report-to-a-domain',
  },
  reportUpdates: {
    level: reportUpdateLevel,
    feature: 'changes to shared reports',
    page: 'analytics.md#keep-a-report-working',
  },
  managedKeys: {
    level: managedLevel,
    feature: 'managed API keys',
    page: 'operations/link-resources.md#give-an-application-an-api-key',
  },
  managedDomains: {
    level: managedLevel,
    feature: 'managed domains',
    page: 'operations/link-resources.md#declare-domains',
  },
  redirectStatuses: {
    level: redirectSettingLevel,
    feature: 'redirect statuses per link',
    page: 'link-options.md#redirect-status',
  },
  queryStatuses: {
    level: queryStatusLevel,
    feature: 'links with both redirectStatus and forwardQuery',
    page: 'link-options.md#redirect-status',
  },
  reuse: { level: reuseLevel, feature: 'requests with reuse', page: 'links.md#reuse-an-existing-link' },
  importUpdates: {
    level: importUpdateLevel,
    feature: 'imports that update links',
    page: 'import.md#correct-an-import',
  },
  linkAliases: { level: linkAliasLevel, feature: 'aliases of links', page: 'links.md#aliases' },
  aliasBlocks: {
    level: linkVisitLevel,
    feature: 'blocks that apply to expired aliases on every node',
    page: 'reference/links.md#aliases',
  },
  unambiguousCodes: {
    level: unambiguousCodeLevel,
    feature: 'unambiguous codes',
    page: 'reference/links.md#unambiguous-codes',
  },
  secretImportCodes: {
    level: importUpdateLevel,
    feature: 'separate codes for imported rows with a password or visit limit',
    page: 'import.md#restricted-links',
  },
  clickResets: { level: clickResetLevel, feature: 'resets of clicks', page: 'analytics.md#reset-the-clicks-of-a-link' },
  attribution: {
    level: attributionLevel,
    feature: 'clicks by former destination',
    page: 'analytics.md#read-statistics',
  },
  domainHosts: {
    level: domainHostLevel,
    feature: 'renamed domains and retired hosts',
    page: 'domains.md#rename-a-domain',
  },
  hostMoves: {
    level: hostMoveLevel,
    feature: 'retiring dropped hosts, and assigning retired ones',
    page: 'domains.md#states-of-a-host',
  },
  domainSites: {
    level: domainSiteLevel,
    feature: 'visitor pages and app links per domain',
    page: 'visitor-pages.md',
  },
  domainSwitches: {
    level: redirectSettingLevel,
    feature: 'case-insensitive domains and preview pages',
    page: 'domains.md#case-insensitive-codes-and-preview-pages',
  },
  attention: { level: attentionLevel, feature: 'lists of links that need attention', page: 'attention.md' },
  permanentDismissals: {
    level: attentionTaskLevel,
    feature: 'permanent dismissals of unknown codes',
    page: 'attention.md#unknown-codes',
  },
  lastClickSearch: { level: attentionLevel, feature: 'searches by last click', page: 'search.md#find-unused-links' },
  scimGroups: { level: scimGroupLevel, feature: 'SCIM groups', page: 'sign-in.md#deactivate-people-with-scim' },
  shortHolds: {
    level: shortHoldLevel,
    feature: 'link expiry after a short downtime',
    page: 'operations/clocks.md#the-retention-hold',
  },
  clockCommands: { level: clockLevel, feature: 'retention holds and clock corrections', page: 'operations/clocks.md' },
  scimIndexes: {
    level: recordIndexLevel,
    feature: 'indexed SCIM lookups',
    page: 'sign-in.md#deactivate-people-with-scim',
  },
  aliasRecords: {
    level: aliasRecordLevel,
    feature: 'warnings about aliases without search',
    page: 'reference/links.md#aliases',
  },
  coldExpiry: { level: coldExpiryLevel, feature: 'expiry events for uploaded links', page: 'audit-log.md' },
} as const satisfies Readonly<Record<string, Feature>>;

export function featuresOfLevel(level: number): Feature[] {
  return Object.values(features).filter((one) => one.level === level);
}

/** States a requirement, as in "bans require feature level 6". */
export function requiresLevel({ level, feature }: LevelRequirement): string {
  return `${feature} require feature level ${level}`;
}

/** Explains why a cluster at the level `current` rejects a feature, and what to do. */
export function levelTooLow(requirement: LevelRequirement, current: number): string {
  const { level } = requirement;
  return (
    `${requiresLevel(requirement)}, but the cluster is at level ${current}; ` +
    `upgrade all nodes to ${releaseFor(level)}, then run: shortlink level --raise ${level}`
  );
}
