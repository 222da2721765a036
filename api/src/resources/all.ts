// SPDX-License-Identifier: Apache-2.0
import { apiKeyOperations, sessionOperations } from './access.ts';
import { attentionOperations } from './attention.ts';
import { backupOperations } from './backups.ts';
import { banOperations } from './bans.ts';
import { cacheOperations } from './caches.ts';
import { changeOperations } from './changes.ts';
import { chunkJobOperations } from './chunk-jobs.ts';
import { chunkOperations } from './chunks.ts';
import { clickOperations } from './clicks.ts';
import { clusterOperations } from './cluster.ts';
import { destinationPolicyOperations } from './destination-policy.ts';
import { discoveryOperations } from './discovery.ts';
import { domainSiteOperations } from './domain-sites.ts';
import { domainOperations } from './domains.ts';
import { eventOperations } from './events.ts';
import { explanationOperations } from './explanations.ts';
import { importExportOperations } from './import-export.ts';
import { deviceOperations, invitationOperations } from './invitations.ts';
import { keyOperations } from './keys.ts';
import { linkControlOperations } from './link-control.ts';
import { linkHistoryOperations } from './link-history.ts';
import { linkOperations } from './links.ts';
import { liveOperations } from './live.ts';
import { ownerOperations } from './owners.ts';
import { personalKeyOperations, signInOperations, userOperations } from './people.ts';
import { presetOperations } from './presets.ts';
import { searchOperations } from './search.ts';
import { seriesOperations } from './series.ts';
import { shardOperations } from './shards.ts';
import { sharedReportOperations } from './shared-reports.ts';
import { streamOperations } from './streams.ts';
import { teamOperations } from './teams.ts';
import { titleOperations } from './titles.ts';
import { tokenOperations } from './tokens.ts';
import { topicOperations } from './topics.ts';
import { webhookOperations } from './webhooks.ts';

/** Every operation of the HTTP API, by operation ID. */
export const operations = {
  ...linkOperations,
  ...explanationOperations,
  ...linkHistoryOperations,
  ...linkControlOperations,
  ...banOperations,
  ...importExportOperations,
  ...destinationPolicyOperations,
  ...titleOperations,
  ...domainOperations,
  ...domainSiteOperations,
  ...presetOperations,
  ...searchOperations,
  ...clickOperations,
  ...attentionOperations,
  ...sharedReportOperations,
  ...keyOperations,
  ...cacheOperations,
  ...changeOperations,
  ...streamOperations,
  ...seriesOperations,
  ...topicOperations,
  ...tokenOperations,
  ...teamOperations,
  ...apiKeyOperations,
  ...sessionOperations,
  ...eventOperations,
  ...signInOperations,
  ...userOperations,
  ...ownerOperations,
  ...invitationOperations,
  ...deviceOperations,
  ...personalKeyOperations,
  ...webhookOperations,
  ...clusterOperations,
  ...shardOperations,
  ...chunkOperations,
  ...chunkJobOperations,
  ...backupOperations,
  ...liveOperations,
  ...discoveryOperations,
};
