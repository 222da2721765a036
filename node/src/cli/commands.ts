// SPDX-License-Identifier: Apache-2.0
// Lists all `shortlink` commands.
import { fileURLToPath } from 'node:url';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { addNodeCommand } from './commands/add-node.ts';
import {
  apiKeyCreate,
  apiKeyExpire,
  apiKeyLimit,
  apiKeyList,
  apiKeyRevoke,
  whoamiCommand,
} from './commands/api-key.ts';
import { backupCreate, backupDelete, backupList, backupStatus, backupVerify } from './commands/backup.ts';
import { banAdd, banList, banRemove } from './commands/ban.ts';
import { cacheCreate, cacheDelete, cacheList } from './commands/cache.ts';
import { changeCommand } from './commands/change.ts';
import { chunkDump, chunkInspect, chunkVerify } from './commands/chunk-file.ts';
import { chunkGcCommand } from './commands/chunk-gc.ts';
import { chunkListCommand } from './commands/chunk-list.ts';
import { chunkScrubCommand } from './commands/chunk-scrub.ts';
import { clusterKeepHistoryCommand } from './commands/cluster-keep-history.ts';
import { clusterRebuildVolumeCommand } from './commands/cluster-rebuild-volume.ts';
import { clusterRebuildCommand } from './commands/cluster-rebuild.ts';
import { clusterSalvageCommand } from './commands/cluster-salvage.ts';
import { infoCommand, pingCommand, transferCommand } from './commands/cluster.ts';
import { devCommand } from './commands/dev.ts';
import { domainAdd, domainList, domainRemove, domainUpdate } from './commands/domain.ts';
import { eventsCommand } from './commands/events.ts';
import { exportCommand } from './commands/export.ts';
import { groupConsume, groupDelete, groupReset, groupShow } from './commands/group.ts';
import { importCommand } from './commands/import.ts';
import { deleteCommand, getCommand, scanCommand, setCommand } from './commands/kv.ts';
import { levelCommand } from './commands/level.ts';
import { linkCheck } from './commands/link-check.ts';
import { linkBlock, linkTransfer, linkUnblock } from './commands/link-control.ts';
import { linkExportClicks } from './commands/link-export-clicks.ts';
import { linkHistory, linkPurge, linkRestore, linkTrash } from './commands/link-history.ts';
import { linkQr } from './commands/link-qr.ts';
import { linkSearch, linkTags } from './commands/link-search.ts';
import { linkStats } from './commands/link-stats.ts';
import { linkCreate, linkDelete, linkGet, linkList, linkUpdate } from './commands/link.ts';
import { nodeCommand } from './commands/node.ts';
import { objectStoreCheckCommand } from './commands/object-store.ts';
import { regionList, regionSet, shardHome } from './commands/region.ts';
import { removeNodeCommand } from './commands/remove-node.ts';
import { reportList, reportRevoke, reportShare } from './commands/report.ts';
import { ringHasten, ringHold, ringRelease, ringStatus } from './commands/ring.ts';
import { roomFollow, roomMembers, roomPublish } from './commands/room.ts';
import { seriesAdd, seriesConfigure, seriesGet } from './commands/series.ts';
import { shardTrustCommand } from './commands/shard-trust.ts';
import { shardUploadCommand } from './commands/shard-upload.ts';
import { shardCancel, shardList, shardMerge, shardSplit } from './commands/shard.ts';
import { streamFollow } from './commands/stream-follow.ts';
import { streamRead } from './commands/stream-read.ts';
import { streamAppend, streamConfigure, streamDelete, streamGet, streamList, streamTrim } from './commands/stream.ts';
import { teamDelete, teamList, teamSet } from './commands/team.ts';
import { topicAppend, topicCreate, topicDelete, topicList } from './commands/topic.ts';
import { userDelete, userDisable, userEnable, userIntegrations, userList } from './commands/user.ts';
import { watchCommand } from './commands/watch.ts';
import { webhookCommands } from './commands/webhook.ts';
import { programHeader } from './program-header.ts';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));
const dev = devCommand(main);

/** The `shortlink` command line program. */
export const shortlink: Program = {
  ...programHeader,
  commands: [
    linkCreate,
    linkGet,
    linkUpdate,
    linkDelete,
    linkRestore,
    linkHistory,
    linkTrash,
    eventsCommand,
    linkPurge,
    linkTransfer,
    linkBlock,
    linkUnblock,
    linkList,
    linkSearch,
    linkStats,
    linkExportClicks,
    linkTags,
    linkQr,
    linkCheck,
    reportShare,
    reportList,
    reportRevoke,
    domainAdd,
    domainUpdate,
    domainList,
    domainRemove,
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
    apiKeyLimit,
    apiKeyRevoke,
    userList,
    userDisable,
    userEnable,
    userDelete,
    userIntegrations,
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
    clusterSalvageCommand,
    clusterRebuildCommand,
    clusterRebuildVolumeCommand,
    addNodeCommand,
    removeNodeCommand,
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
    nodeCommand,
    dev,
  ],
  commonCommands: [
    linkCreate,
    linkGet,
    linkUpdate,
    linkDelete,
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
