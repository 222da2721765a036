// SPDX-License-Identifier: Apache-2.0
// Lists all `shortlink` commands.
import { fileURLToPath } from 'node:url';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { savedLoginFlags } from './client/saved-login.ts';
import {
  apiKeyCreate,
  apiKeyDetach,
  apiKeyExpire,
  apiKeyLimit,
  apiKeyList,
  apiKeyRevoke,
  apiKeyTakeOver,
  whoamiCommand,
} from './commands/access/api-key.ts';
import { loginCommand, logoutCommand } from './commands/access/login.ts';
import { teamDelete, teamList, teamSet } from './commands/access/team.ts';
import { userMerge } from './commands/access/user-merge.ts';
import { userDelete, userDisable, userEnable, userIntegrations } from './commands/access/user-offboarding.ts';
import { userInvite, userList, userSignOut, userUpdate } from './commands/access/user.ts';
import { attentionDismiss, attentionList, linkActivity } from './commands/analytics/attention.ts';
import { linkExportClicks } from './commands/analytics/link-export-clicks.ts';
import { linkResetClicks } from './commands/analytics/link-reset-clicks.ts';
import { linkStats } from './commands/analytics/link-stats.ts';
import { reportList, reportRevoke, reportShare, reportShowUrl, reportUpdate } from './commands/analytics/report.ts';
import { seriesAdd, seriesConfigure, seriesGet } from './commands/analytics/series.ts';
import { chunkDump, chunkInspect, chunkVerify } from './commands/chunks/chunk-file.ts';
import { chunkGcCommand } from './commands/chunks/chunk-gc.ts';
import { chunkListCommand } from './commands/chunks/chunk-list.ts';
import { chunkScrubCommand } from './commands/chunks/chunk-scrub.ts';
import { objectStoreCheckCommand } from './commands/chunks/object-store.ts';
import { shardUploadCommand } from './commands/chunks/shard-upload.ts';
import { addNodeCommand } from './commands/cluster/add-node.ts';
import { certificateIssue, certificateRenew } from './commands/cluster/certificate.ts';
import { checkStopCommand } from './commands/cluster/check-stop.ts';
import { clockConfirm, clockCorrect } from './commands/cluster/clock.ts';
import { infoCommand, pingCommand, transferCommand } from './commands/cluster/cluster.ts';
import { devCommand } from './commands/cluster/dev.ts';
import { levelCommand } from './commands/cluster/level.ts';
import { nodeCommand } from './commands/cluster/node.ts';
import { regionList, regionSet, shardHome } from './commands/cluster/region.ts';
import { removeNodeCommand } from './commands/cluster/remove-node.ts';
import { ringHasten, ringHold, ringRelease, ringStatus } from './commands/cluster/ring.ts';
import { shardCancel, shardList, shardMerge, shardSplit } from './commands/cluster/shard.ts';
import { completionCommand } from './commands/completion.ts';
import { eventsCommand } from './commands/events/events.ts';
import { webhookCommands } from './commands/events/webhook.ts';
import { exportCommand } from './commands/import-export/export.ts';
import { importCommand } from './commands/import-export/import.ts';
import { banAdd, banList, banRemove } from './commands/links/ban.ts';
import { domainCustomize } from './commands/links/domain-customize.ts';
import {
  domainAdd,
  domainList,
  domainRelease,
  domainRemove,
  domainRename,
  domainUpdate,
} from './commands/links/domain.ts';
import { linkAlias } from './commands/links/link-alias.ts';
import { linkCheck } from './commands/links/link-check.ts';
import { linkBlock, linkTransfer, linkUnblock } from './commands/links/link-control.ts';
import { linkExplain } from './commands/links/link-explain.ts';
import { linkHistory, linkRestore, linkTrash } from './commands/links/link-history.ts';
import { linkList } from './commands/links/link-list.ts';
import { linkPurge } from './commands/links/link-purge.ts';
import { linkQr } from './commands/links/link-qr.ts';
import { linkReplace } from './commands/links/link-replace.ts';
import { linkSearch, linkTags } from './commands/links/link-search.ts';
import { linkCreate, linkDelete, linkGet, linkUpdate } from './commands/links/link.ts';
import { backupDelete } from './commands/recovery/backup-delete.ts';
import { backupCreate, backupList, backupStatus, backupVerify } from './commands/recovery/backup.ts';
import { clusterKeepHistoryCommand } from './commands/recovery/cluster-keep-history.ts';
import { clusterRebuildVolumeCommand } from './commands/recovery/cluster-rebuild-volume.ts';
import { clusterRebuildCommand } from './commands/recovery/cluster-rebuild.ts';
import { clusterSalvageCommand } from './commands/recovery/cluster-salvage.ts';
import { shardTrustCommand } from './commands/recovery/shard-trust.ts';
import { cacheCreate, cacheDelete, cacheList } from './commands/store/cache.ts';
import { changeCommand } from './commands/store/change.ts';
import { groupConsume, groupDelete, groupReset, groupShow } from './commands/store/group.ts';
import { deleteCommand, getCommand, scanCommand, setCommand } from './commands/store/kv.ts';
import { roomFollow, roomMembers, roomPublish } from './commands/store/room.ts';
import { streamFollow } from './commands/store/stream-follow.ts';
import { streamRead } from './commands/store/stream-read.ts';
import {
  streamAppend,
  streamConfigure,
  streamDelete,
  streamGet,
  streamList,
  streamTrim,
} from './commands/store/stream.ts';
import { topicAppend, topicCreate, topicDelete, topicList } from './commands/store/topic.ts';
import { watchCommand } from './commands/store/watch.ts';
import { programHeader } from './program-header.ts';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));
const dev = devCommand(main);

/** The `shortlink` command line program. */
export const shortlink: Program = {
  ...programHeader,
  savedFlags: savedLoginFlags,
  commands: [
    linkCreate,
    linkGet,
    linkExplain,
    linkUpdate,
    linkReplace,
    linkDelete,
    linkRestore,
    linkHistory,
    linkTrash,
    eventsCommand,
    linkPurge,
    linkAlias,
    linkTransfer,
    linkBlock,
    linkUnblock,
    linkList,
    linkSearch,
    linkStats,
    linkExportClicks,
    linkResetClicks,
    linkActivity,
    linkTags,
    linkQr,
    linkCheck,
    reportShare,
    reportList,
    reportShowUrl,
    reportUpdate,
    reportRevoke,
    domainAdd,
    domainUpdate,
    domainCustomize,
    domainList,
    domainRename,
    domainRemove,
    domainRelease,
    attentionList,
    attentionDismiss,
    banAdd,
    banList,
    banRemove,
    importCommand,
    exportCommand,
    setCommand,
    getCommand,
    deleteCommand,
    scanCommand,
    cacheCreate,
    cacheList,
    cacheDelete,
    changeCommand,
    watchCommand,
    streamAppend,
    streamRead,
    streamGet,
    streamFollow,
    streamList,
    streamTrim,
    streamConfigure,
    streamDelete,
    seriesAdd,
    seriesGet,
    seriesConfigure,
    topicCreate,
    topicList,
    topicAppend,
    topicDelete,
    groupConsume,
    groupShow,
    groupReset,
    groupDelete,
    roomPublish,
    roomFollow,
    roomMembers,
    teamSet,
    teamList,
    teamDelete,
    apiKeyCreate,
    apiKeyList,
    apiKeyExpire,
    apiKeyDetach,
    apiKeyTakeOver,
    apiKeyLimit,
    apiKeyRevoke,
    userList,
    userInvite,
    userUpdate,
    userMerge,
    userSignOut,
    userDisable,
    userEnable,
    userDelete,
    userIntegrations,
    loginCommand,
    logoutCommand,
    whoamiCommand,
    ...webhookCommands,
    infoCommand,
    pingCommand,
    backupCreate,
    backupList,
    backupStatus,
    backupVerify,
    backupDelete,
    clusterKeepHistoryCommand,
    clockConfirm,
    clockCorrect,
    clusterSalvageCommand,
    clusterRebuildCommand,
    clusterRebuildVolumeCommand,
    addNodeCommand,
    removeNodeCommand,
    checkStopCommand,
    regionList,
    regionSet,
    shardList,
    shardSplit,
    shardMerge,
    shardCancel,
    shardHome,
    transferCommand,
    shardUploadCommand,
    shardTrustCommand,
    chunkListCommand,
    chunkGcCommand,
    chunkScrubCommand,
    chunkInspect,
    chunkVerify,
    chunkDump,
    objectStoreCheckCommand,
    levelCommand,
    ringStatus,
    ringHold,
    ringRelease,
    ringHasten,
    certificateIssue,
    certificateRenew,
    nodeCommand,
    dev,
    completionCommand(() => shortlink),
  ],
  commonCommands: [
    loginCommand,
    linkCreate,
    linkGet,
    linkUpdate,
    linkDelete,
    linkList,
    linkSearch,
    linkStats,
    importCommand,
    exportCommand,
    domainAdd,
    apiKeyCreate,
    backupStatus,
    infoCommand,
    dev,
  ],
  elsewhere: [
    {
      path: ['plan'],
      summary: 'Show what the operator would do for the ShortLinkCluster in a file (-f FILE)',
      instead: 'run it from a source checkout, or use kubectl shortlink plan',
    },
  ],
};
