// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { Client, Metadata, status } from '@grpc/grpc-js';
import type { ChannelCredentials, ChannelOptions, ServiceError } from '@grpc/grpc-js';
import { operatorHeader } from '@shortlink/common/admin/managed-resources.ts';
import type { ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import { defined } from '@shortlink/common/assert.ts';
import type { KeepChoices, KeepOutcome } from '@shortlink/common/cli/keep-history.ts';
import type { SalvageProgress, SalvageRequest } from '@shortlink/common/salvage/messages.ts';
import {
  AdminService,
  CancelRemoveNodeRequestSchema,
  CancelReshardingRequestSchema,
  CreateBackupRequestSchema,
  DeleteBackupRequestSchema,
  GetBackupStatusRequestSchema,
  GetChunksRequestSchema,
  GetStatusRequestSchema,
  HastenNodeRequestSchema,
  HoldNodeRequestSchema,
  KeepHistoryRequestSchema,
  ListBackupsRequestSchema,
  ListShardsRequestSchema,
  MergeShardsRequestSchema,
  RaiseLevelRequestSchema,
  ReleaseNodeRequestSchema,
  RemoveNodeRequestSchema,
  SetRegionsRequestSchema,
  SplitShardRequestSchema,
  TakeOperatorEpochRequestSchema,
  TransferLeadershipRequestSchema,
  VerifyBackupRequestSchema,
} from '@shortlink/proto/admin.ts';
import { CacheAdminService, DeleteCacheRequestSchema, PutCacheRequestSchema } from '@shortlink/proto/caches.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { LinkAdminService, LinksService } from '@shortlink/proto/links.ts';
import { ManagedService, SyncDomainsRequestSchema } from '@shortlink/proto/managed.ts';
import { callSalvage } from '@shortlink/proto/salvage.ts';
import type {
  NodeReport,
  ClusterApi,
  ClusterCommand,
  DeclaredDomain,
  SyncedDomains,
  ReshardRequest,
  UploadReport,
} from '../ports/cluster-api.ts';
import { ClusterError, TokenRejectedError } from '../ports/cluster-api.ts';
import type { KeyApi } from '../ports/key-api.ts';
import type { LinkApi } from '../ports/link-api.ts';
import type { BackupJob, BackupJobKind, BackupList, BackupReport, RecoveryApi } from '../ports/recovery-api.ts';
import { nodeReport, shardListing, uploadReport } from './admin-messages.ts';
import { backupJob, backupList, backupReport } from './backup-messages.ts';
import { grpcKeyApi } from './grpc-key-api.ts';
import { grpcLinkApi } from './grpc-link-api.ts';
import type { CallOptions } from './grpc-link-api.ts';
import { UploadRequester } from './upload-requester.ts';

const callTimeoutMs = 5_000;
const channelOptions: ChannelOptions = {
  // Allows for large status responses: a thousand shards take about 300 KB.
  'grpc.max_receive_message_length': 16 * 1024 * 1024,
  // Ignore any HTTP proxy configured in environment variables, because such a proxy cannot reach the pod network.
  'grpc.enable_http_proxy': 0,
};

/**
 * The gRPC status codes that make the next call reconnect. After DEADLINE_EXCEEDED, the node's machine may be down, and
 * TCP takes 15 minutes to detect such a failure. After UNAVAILABLE, the node may have a certificate from a new CA that
 * this connection does not trust.
 */
const deadConnection: ReadonlySet<status> = new Set([status.DEADLINE_EXCEEDED, status.UNAVAILABLE]);

/** The gRPC status codes for a backup name that is unknown or already taken. */
const wrongName: ReadonlySet<status> = new Set([status.NOT_FOUND, status.ALREADY_EXISTS]);

type Admin = ServiceClient<typeof AdminService> &
  ServiceClient<typeof CacheAdminService> &
  ServiceClient<typeof LinksService> &
  ServiceClient<typeof LinkAdminService> &
  ServiceClient<typeof ManagedService>;

/**
 * The maximum number of cached connections. The limit is twice the maximum number of nodes in a cluster, because a
 * recreated pod gets a new address.
 */
const maxConnections = 128;

/** How to connect to the node at an address. */
export interface Route {
  readonly target: string;
  readonly credentials: ChannelCredentials;
  readonly options?: ChannelOptions;
  /**
   * Returns an error if an earlier connection attempt was denied for lack of permission. Failed calls then throw this
   * error.
   */
  readonly denial?: () => Error | undefined;
}

interface Connection {
  readonly client: Client;
  readonly admin: Admin;
  readonly denial: Route['denial'];
}

type FindToken = (address: string, signal: AbortSignal) => Promise<string>;
type FindRoute = (address: string, signal: AbortSignal) => Promise<Route>;

/**
 * Sends queries and admin commands to the nodes of one cluster through their gRPC admin service. It caches a connection
 * for each recently used address.
 */
export class GrpcClusterApi implements ClusterApi, RecoveryApi {
  readonly #clients = new Map<string, Connection>();
  readonly #token: FindToken;
  readonly #routeTo: FindRoute;
  readonly #uploads = new UploadRequester();

  /** @param token returns a node's admin token. It is called before each request, because the token may change. */
  constructor(token: FindToken, routeTo: FindRoute) {
    this.#token = token;
    this.#routeTo = routeTo;
  }

  async report(address: string, signal: AbortSignal): Promise<NodeReport> {
    return this.#call(address, signal, async (admin, options) =>
      nodeReport(await admin.getStatus(create(GetStatusRequestSchema), options)),
    );
  }

  async uploads(address: string, signal: AbortSignal): Promise<readonly UploadReport[]> {
    return this.#call(address, signal, async (admin, options) => {
      const reports: UploadReport[] = [];
      let pageToken = '';
      do {
        const page = await admin.getChunks(create(GetChunksRequestSchema, { pageSize: 0, pageToken }), options);
        reports.push(...page.shards.map(uploadReport));
        pageToken = page.nextPageToken;
      } while (pageToken !== '');
      return reports;
    });
  }

  async backups(address: string, signal: AbortSignal): Promise<BackupReport> {
    return this.#call(address, signal, async (admin, options) =>
      backupReport(await admin.getBackupStatus(create(GetBackupStatusRequestSchema), options)),
    );
  }

  async listBackups(address: string, signal: AbortSignal): Promise<BackupList> {
    return this.#call(address, signal, async (admin, options) =>
      backupList(await admin.listBackups(create(ListBackupsRequestSchema), options)),
    );
  }

  async queueBackupJob(address: string, kind: BackupJobKind, name: string, signal: AbortSignal): Promise<BackupJob> {
    return this.#call(address, signal, async (admin, options) => {
      const calls = {
        create: async () => admin.createBackup(create(CreateBackupRequestSchema, { name }), options),
        verify: async () => admin.verifyBackup(create(VerifyBackupRequestSchema, { name }), options),
        delete: async () => admin.deleteBackup(create(DeleteBackupRequestSchema, { name }), options),
      };
      const { job } = await calls[kind]().catch((error: unknown) => {
        if (!isServiceError(error) || !wrongName.has(error.code)) throw error;
        throw new ClusterError(error.details, true, { cause: error });
      });
      return backupJob(defined(job, 'job in the response'));
    });
  }

  async keepHistory(address: string, choices: KeepChoices, signal: AbortSignal): Promise<KeepOutcome> {
    return this.#call(address, signal, async (admin, options) => {
      const response = await admin.keepHistory(create(KeepHistoryRequestSchema, choices), options);
      const { state, successor, savedCluster, deletedObjects, uploadedChunks, lostChunks, backup } = response;
      return { state, successor, savedCluster, deletedObjects, uploadedChunks, lostChunks, backup };
    });
  }

  async salvage(address: string, request: SalvageRequest, signal: AbortSignal): Promise<SalvageProgress> {
    return this.#call(address, signal, async (admin, options) => callSalvage(admin, request, options));
  }

  async shards(address: string, signal: AbortSignal): Promise<ShardListing> {
    return this.#call(address, signal, async (admin, options) =>
      shardListing(await admin.listShards(create(ListShardsRequestSchema), options)),
    );
  }

  async reshard(address: string, request: ReshardRequest, signal: AbortSignal): Promise<number> {
    const { shard: shardId } = request;
    const { reshardingId } = await this.#call<{ readonly reshardingId: number }>(
      address,
      signal,
      async (admin, options) =>
        request.kind === 'split'
          ? admin.splitShard(
              create(SplitShardRequestSchema, { shardId, at: request.at, force: request.force }),
              options,
            )
          : admin.mergeShards(create(MergeShardsRequestSchema, { shardId, withShardId: request.withShard }), options),
    );
    return reshardingId;
  }

  async cancelResharding(address: string, signal: AbortSignal): Promise<void> {
    await this.#call(address, signal, async (admin, options) =>
      admin.cancelResharding(create(CancelReshardingRequestSchema), options),
    );
  }

  async takeEpoch(address: string, signal: AbortSignal): Promise<number> {
    return this.#call(address, signal, async (admin, options) => {
      const { operatorEpoch } = await admin.takeOperatorEpoch(create(TakeOperatorEpochRequestSchema), options);
      return Number(operatorEpoch);
    });
  }

  async command(address: string, command: ClusterCommand, epoch: number, signal: AbortSignal): Promise<void> {
    await this.#call(address, signal, async (admin, options) => {
      if (command.kind === 'upload') await this.#uploads.request(admin, options);
      else await send(admin, command, BigInt(epoch), options);
    });
  }

  async syncDomains(address: string, declared: readonly DeclaredDomain[], signal: AbortSignal): Promise<SyncedDomains> {
    const domains = declared.map(({ aliases = [], creators = [], reservedCodes = [], ...rest }) => ({
      ...rest,
      aliases: [...aliases],
      creators: [...creators],
      reservedCodes: [...reservedCodes],
    }));
    return this.#call(address, signal, async (admin, options) => {
      const { rejected, warnings, creatorWarnings } = await admin.syncDomains(
        create(SyncDomainsRequestSchema, { domains }),
        options,
      );
      return { rejected, warnings, creatorWarnings };
    });
  }

  keysAt(address: string, region: string): KeyApi {
    return grpcKeyApi(region, async (signal, run) => this.#call(address, signal, run));
  }

  linksAt(address: string): LinkApi {
    return grpcLinkApi(async (signal, run) => this.#call(address, signal, run));
  }

  close(): void {
    for (const { client } of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  async #call<T>(
    address: string,
    signal: AbortSignal,
    run: (admin: Admin, options: CallOptions) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    const metadata = new Metadata();
    metadata.set('authorization', `Bearer ${checkedToken(await this.#token(address, signal))}`);
    metadata.set(operatorHeader, 'true');
    try {
      return await run(await this.#adminOf(address, signal), { metadata, deadline: Date.now() + callTimeoutMs });
    } catch (error) {
      const denial = this.#clients.get(address)?.denial?.();
      if (denial !== undefined) throw denial;
      if (isServiceError(error) && deadConnection.has(error.code)) this.#disconnect(address);
      throw clusterError(error, address);
    }
  }

  async #adminOf(address: string, signal: AbortSignal): Promise<Admin> {
    const known = this.#clients.get(address);
    if (known !== undefined) {
      // Reinsert the entry to keep the map in LRU order.
      this.#clients.delete(address);
      this.#clients.set(address, known);
      return known.admin;
    }
    const { target, credentials, options, denial } = await this.#routeTo(address, signal);
    // A concurrent call may have connected meanwhile.
    const opened = this.#clients.get(address);
    if (opened !== undefined) return opened.admin;
    const client = new Client(target, credentials, { ...channelOptions, ...options });
    const admin = {
      ...serviceClient(AdminService, client),
      ...serviceClient(CacheAdminService, client),
      ...serviceClient(LinksService, client),
      ...serviceClient(LinkAdminService, client),
      ...serviceClient(ManagedService, client),
    };
    this.#clients.set(address, { client, admin, denial });
    this.#closeOldest();
    return admin;
  }

  #closeOldest(): void {
    const [oldest] = this.#clients.keys();
    if (oldest !== undefined && this.#clients.size > maxConnections) this.#disconnect(oldest);
  }

  #disconnect(address: string): void {
    this.#clients.get(address)?.client.close();
    this.#clients.delete(address);
  }
}

/**
 * Validates the token before grpc-js does, because the grpc-js error message would reveal the token.
 * @throws ClusterError
 */
function checkedToken(token: string): string {
  if (/^[\x20-\x7e]*$/.test(token)) return token;
  const message = 'the admin token must contain only visible ASCII characters; update its Secret';
  throw new ClusterError(message, false);
}

async function send(
  admin: Admin,
  command: Exclude<ClusterCommand, { kind: 'upload' }>,
  operatorEpoch: bigint,
  options: CallOptions,
): Promise<unknown> {
  switch (command.kind) {
    case 'holdNode': {
      const { nodeId, durationMs } = command;
      const request = { nodeId, operatorEpoch, durationMs: BigInt(durationMs) };
      return admin.holdNode(create(HoldNodeRequestSchema, request), options);
    }
    case 'releaseNode':
      return admin.releaseNode(create(ReleaseNodeRequestSchema, { nodeId: command.nodeId, operatorEpoch }), options);
    case 'markNodeOut':
      return admin.hastenNode(create(HastenNodeRequestSchema, { nodeId: command.nodeId, operatorEpoch }), options);
    case 'removeNode':
      return admin.removeNode(create(RemoveNodeRequestSchema, { nodeId: command.nodeId, operatorEpoch }), options);
    case 'cancelRemoveNode': {
      const request = { nodeId: command.nodeId, operatorEpoch };
      return admin.cancelRemoveNode(create(CancelRemoveNodeRequestSchema, request), options);
    }
    case 'transferLeadership': {
      const request = { shardId: command.shard, toNodeId: command.toNodeId };
      return admin.transferLeadership(create(TransferLeadershipRequestSchema, request), options);
    }
    case 'putCache': {
      const { name, sizeBytes, database } = command;
      const request = { name, sizeBytes: BigInt(sizeBytes), ...(database === undefined ? {} : { database }) };
      return admin.putCache(create(PutCacheRequestSchema, request), options);
    }
    case 'deleteCache':
      return admin.deleteCache(create(DeleteCacheRequestSchema, { name: command.name }), options);
    case 'setRegions': {
      const request = { homes: [...command.homes], readers: command.readers };
      return admin.setRegions(create(SetRegionsRequestSchema, request), options);
    }
    case 'raiseLevel':
      return admin.raiseLevel(create(RaiseLevelRequestSchema, { level: command.level }), options);
  }
}

function clusterError(error: unknown, address: string): unknown {
  if (!isServiceError(error)) return error;
  if (error.code === status.UNAUTHENTICATED)
    return new TokenRejectedError(`${address}: ${error.details}`, false, { cause: error });
  if (error.code === status.UNIMPLEMENTED)
    return new ClusterError(`${address}: the node’s release lacks this call; update spec.image`, true, {
      cause: error,
    });
  const isRejection = error.code === status.FAILED_PRECONDITION || error.code === status.INVALID_ARGUMENT;
  return new ClusterError(`${address}: ${error.details}`, isRejection, { cause: error });
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error;
}
