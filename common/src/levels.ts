// SPDX-License-Identifier: Apache-2.0
// Feature levels (docs/adr/0034-feature-levels.md). Nodes of different releases interoperate at a level that all of
// them support. A release introduces a new level if it writes a new format or changes the effect of a command.
import type { NodeId } from './ids.ts';

/** The initial level, which covers everything that release 0.1 reads and writes. */
export const firstLevel = 1;

/** The lowest level at which this program serves requests. A cluster below it raises itself when it starts. */
export const minimumLevel = 11;

/** The highest level that this program supports. */
export const newestLevel = 12;

/** From this level on, the cluster map contains the public keys with which nodes verify each other's signed tokens. */
export const signedTokenLevel = 3;

/**
 * From this level on, replicas may hold read leases, and link changes wait for the lease holders
 * (docs/spec/read-leases.md).
 */
export const leaseLevel = 2;

/** From this level on, nodes without a replica may hold read leases too. */
export const gatewayLeaseLevel = 8;

/** From this level on, the leader of a quiet group omits most heartbeats (docs/spec/wire-peer.md). */
export const quietGroupLevel = 8;

/** From this level on, several key-value writes may share one idempotency key (the `kvWrites` command). */
export const sharedKvKeyLevel = 2;

/**
 * A node that supports this level understands the read requests for watches and streams, even if the cluster's level is
 * lower. A node of release 0.1 exits if it receives such a request.
 */
export const watchReadLevel = 2;

/** The level that introduces streams. */
export const streamLevel = 3;

/** Nodes that support this level have node channels (docs/spec/node-channel.md), regardless of the cluster's level. */
export const channelLevel = 4;

/** The level that introduces rooms. */
export const roomLevel = 4;

/** From this level on, commands in the log record the name of the token that sent them. */
export const actorLevel = 3;

/** From this level on, shards store records, and links have attributes and a history. */
export const recordLevel = 4;

/** From this level on, the object store keeps a retention window, and the cluster makes backups. */
export const backupLevel = 4;

/** From this level on, the cluster map records whether the cluster was restored as a copy. */
export const markedCopyLevel = 7;

/** From this level on, retention is held after a clock jump, and shard time can be corrected (docs/spec/time.md). */
export const clockLevel = 9;

/** From this level on, links keep expiring during the retention hold that follows a short downtime. */
export const shortHoldLevel = 10;

/** From this level on, a correction to a clock that is behind does not make new events expire early. */
export const eventAgeLevel = 10;

/** At this level, the hosts that a restore retired below `domainHostLevel` join the other retired hosts. */
export const restoredHostLevel = 10;

/** From this level on, a shard returns the checksum of a log entry, by which a search index recognizes its history. */
export const entryChecksumLevel = 10;

/** From this level on, the meta group issues a history token for every manifest and checkpoint. */
export const historyTokenLevel = 8;

/**
 * From this level on, shards can be split and merged, and each shard records the key ranges that batch writes have
 * spanned.
 */
export const reshardingLevel = 4;

/**
 * From this level on, the cluster map records the machine of each node, and placement treats each machine as a failure
 * domain.
 */
export const machineLevel = 4;

/** From this level on, the cluster map records caches and their owners. */
export const cacheLevel = 4;

/** From this level on, the cluster map records domains, and codes may have a domain or characters beyond ASCII. */
export const domainLevel = 4;

/** From this level on, a domain has a primary host and former hosts, and the hosts of a removed domain are retired. */
export const domainHostLevel = 9;

/** From this level on, a domain retires the hosts that it drops, and releases the reserved hosts that it takes. */
export const hostMoveLevel = 10;

/** From this level on, a host that the default domain drops is unassigned, instead of becoming a former host. */
export const defaultHostDropLevel = 11;

/** From this level on, a domain can have its own visitor pages and app association files. */
export const domainSiteLevel = 9;

/**
 * From this level on, each node belongs to a region, and each shard has a home region and read replicas in the other
 * regions.
 */
export const regionLevel = 4;

/** From this level on, shards store webhooks. */
export const webhookLevel = 5;

/** From this level on, shards store users, and an API key can belong to a user. */
export const userLevel = 5;

/** From this level on, shards can record the events of the audit log. */
export const eventLevel = 5;

/** From this level on, links may have the attributes with tags 12 to 14, such as `confirmVisit`. */
export const visitOptionLevel = 5;

/** From this level on, shards store teams, API keys can be contributors, and links can be transferred and blocked. */
export const teamLevel = 5;

/**
 * From this level on, a backup extends the Object Lock retention of the objects that it shares with earlier backups,
 * and records the result.
 */
export const backupLockLevel = 5;

/** From this level on, every search index can count matches, rank exact codes, and filter by status and domain. */
export const searchFilterLevel = 5;

/** From this level on, a webhook may have a previous secret. */
export const secretRotationLevel = 6;

/** From this level on, a webhook records who last changed its URL or rotated its secret. */
export const webhookAuthorLevel = 7;

/** From this level on, a block records its cause. */
export const blockCauseLevel = 7;

/** From this level on, submitting a visitor form twice uses one visit. */
export const submittedFormLevel = 6;

/** From this level on, a `createLinks` command may have an idempotency key for each link. */
export const keyedBatchLevel = 5;

/** If all initial nodes support this level, a cluster's first log entry also sets its feature level. */
export const formationLevel = 6;

/** From this level on, an expired link keeps its fields, and can be changed, transferred and deleted. */
export const expiredLinkLevel = 6;

/**
 * From this level on, events record credentials, every destination and the details of access changes, and API keys can
 * be auditors.
 */
export const auditLevel = 6;

/** From this level on, the cluster map records bans, and the creators and reserved codes of domains. */
export const banLevel = 6;

/** From this level on, shards store UTM presets and QR code designs. */
export const presetLevel = 6;

/** From this level on, a shared QR code design can use the logo of each link's domain. */
export const qrDomainLogoLevel = 11;

/** From this level on, a read can tell whether the tombstone of a link is blocked. */
export const blockReadLevel = 6;

/** From this level on, every node accepts the cursors of an export that reads a creator's index instead of searching. */
export const creatorExportLevel = 6;

/** From this level on, shards store SCIM users and deactivations, and a user may have an object ID. */
export const scimLevel = 6;

/** From this level on, a deactivation is marked until it is in the audit log. */
export const deactivationAuditLevel = 7;

/** From this level on, click statistics count the visits that are sent to the `expiredUrl` of a link. */
export const fallbackVisitLevel = 7;

/** From this level on, a shared report can have a title and cover a UTM campaign. */
export const campaignReportLevel = 7;

/** From this level on, a shared report can cover all links of an owner, and its tag and issuer can change. */
export const reportUpdateLevel = 9;

/** From this level on, the token of a shared report is derived from a stored key, and a report has a brand and a view. */
export const reportKeyLevel = 10;

/** From this level on, a shared report may be limited to a domain. */
export const reportDomainLevel = 11;

/** From this level on, users can be invited and inherit the reports of keys, and a session records its browser. */
export const invitationLevel = 8;

/** From this level on, a user's record lists their former IDs and outlasts its deletion, and a key names its holder. */
export const personLevel = 9;

/**
 * From this level on, the record of an invited user has the current addresses of their renamed SCIM account, and a SCIM
 * account without a person lists the keys of its former addresses.
 */
export const accountAddressLevel = 10;

/** From this level on, shards store SCIM groups. */
export const scimGroupLevel = 7;

/** From this level on, shards store the indexes with which SCIM finds accounts and users. */
export const recordIndexLevel = 7;

/** From this level on, shards store the key of derived codes, and a search index accepts several filters at once. */
export const reuseLevel = 7;

/** From this level on, search indexes order imported links by their original creation time, in either direction. */
export const creationOrderLevel = 8;

/** From this level on, an import can change links, and derives the codes of restricted rows with the cluster's key. */
export const importUpdateLevel = 8;

/** From this level on, a link records that an import wrote it, and whether it was edited since. */
export const importMarkLevel = 9;

/** From this level on, a link can be an alias of another. */
export const linkAliasLevel = 9;

/** From this level on, other nodes report whether a removed link is blocked or an alias when they resolve its code. */
export const linkVisitLevel = 10;

/** From this level on, generated codes can omit look-alike characters, and a create can be declined. */
export const unambiguousCodeLevel = 9;

/** From this level on, clicks are stored as combinations, in segments and rows (docs/spec/clicks.md). */
export const clickLevel = 6;

/** From this level on, clicks can be folded at revisions of 2^41 and above. */
export const widePositionLevel = 9;

/** From this level on, shards store missed visits and dead destinations, and search indexes know last clicks. */
export const attentionLevel = 10;

/** From this level on, the requests of scripts for unknown codes are counted apart, and a dismissal can be permanent. */
export const attentionTaskLevel = 11;

/** From this level on, the shard of a link has a record of each of its aliases (docs/spec/aliases.md). */
export const aliasRecordLevel = 11;

/** From this level on, the clicks of a link can be reset. */
export const clickResetLevel = 9;

/** From this level on, a past day can have further rows of clicks that are not divided by hour. */
export const overflowRowLevel = 9;

/** From this level on, a node that shuts down may commit its counts to the space that is reserved for links. */
export const reserveLevel = 8;

/** From this level on, a click records its destination, and shards keep the former destinations of links. */
export const attributionLevel = 7;

/** A visit to a rule or template also records the link's own URL, whose UTM values it may inherit. */
export const inheritedUtmLevel = 8;

/** From this level on, a verification saves its position, lets backups overtake it, and may compare only checksums. */
export const resumableVerificationLevel = 8;

/** From this level on, the manifest of a backup records its position among the other backups. */
export const backupOrderLevel = 9;

/** From this level on, a backup records the backups that it descends from. */
export const backupLineageLevel = 10;

/** From this level on, the state of backups lists the chunks that a verification found damaged in the object store. */
export const suspectChunksLevel = 10;

/** A link can have both a redirect status and `forwardQuery`. */
export const queryStatusLevel = 8;

/** From this level on, shards store shared reports. */
export const sharedReportLevel = 6;

/** From this level on, a redirect rule may have a percentage. */
export const rulePercentLevel = 6;

/**
 * From this level on, a split divides the chunks of its source instead of copying their rows, and the time limits of a
 * split or merge continue under a new leader.
 */
export const divisionLevel = 6;

/** From this level on, the verifier of a chunk merge records its progress. */
export const verifierProgressLevel = 7;

/** From this level on, a link may have its own redirect status, and a domain may ignore case or serve previews. */
export const redirectSettingLevel = 7;

/** From this level on, API keys and domains can be marked as managed by the Kubernetes operator. */
export const managedLevel = 7;

/** From this level on, links that expire in a chunk are collected too, which records their `link.expired` event. */
export const coldExpiryLevel = 7;

/**
 * A cluster that was created less than this long ago has no earlier release to roll back to, so its feature level is
 * raised immediately. This applies to clusters with an initial node below `formationLevel`.
 */
export const newClusterMs = 60_000;

/** The first release that supports each level. `features.ts` lists what the levels add. */
export const levelReleases: Readonly<Record<number, string>> = {
  1: '0.1',
  2: '0.2',
  3: '0.2',
  4: '0.3',
  5: '0.4',
  6: '0.5',
  7: '0.6',
  8: '0.7',
  9: '0.8',
  10: '0.9',
  11: '0.10',
  12: '0.11',
};

/** Returns the release that a level requires, for messages such as "release 0.2 or later". */
export function releaseFor(level: number): string {
  const release = levelReleases[level];
  return release === undefined ? 'a later release' : `release ${release} or later`;
}

interface BehindNode {
  readonly nodeId: NodeId;
  /** The highest level that the node supports; undefined if it is not responding. */
  readonly level: number | undefined;
}

/** Lists the nodes that do not support a level, as in "links-0 (level 1), links-2 (not responding)". */
export function nodesBelow(wanted: number, behind: readonly BehindNode[], names: ReadonlyMap<NodeId, string>): string {
  return behind
    .filter(({ level }) => level === undefined || level < wanted)
    .map(({ nodeId, level }) => {
      const state = level === undefined ? 'not responding' : `level ${level}`;
      return `${names.get(nodeId) ?? nodeId} (${state})`;
    })
    .join(', ');
}

/** The two ways to upgrade from a release that does not support `minimumLevel`. */
const upgradePaths: string =
  `either upgrade all nodes to release ${levelReleases[minimumLevel]} first, ` +
  'or stop all nodes and start them with this release';

/** What a node waits for while its cluster is below the minimum level. */
export const belowMinimum: string = `the cluster to reach feature level ${minimumLevel}; if nodes of an older release are running, ${upgradePaths}`;

/**
 * Returns why a node that supports levels up to `supported` cannot be part of a cluster at `level`, or undefined if it
 * can.
 */
export function levelRejection(level: number, supported: number): string | undefined {
  if (supported >= Math.max(level, minimumLevel)) return undefined;
  if (level < minimumLevel)
    return `a node that supports only feature level ${supported} cannot run beside this release: ${upgradePaths}`;
  return (
    `the cluster is at feature level ${level}, but this node supports only level ${supported}: ` +
    `upgrade it to ${releaseFor(level)}`
  );
}
