// SPDX-License-Identifier: Apache-2.0
import { createServer } from 'node:net';
import type { Server as NetServer, Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import type { SecureContextOptions, Server as TlsServer, TlsOptions } from 'node:tls';
import type { DescMethod } from '@bufbuild/protobuf';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { ConnectionInjector, ServerInterceptor } from '@grpc/grpc-js';
import type { Scope } from '@shortlink/api/permissions.ts';
import { defined } from '@shortlink/common/assert.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { limits as sharedLimits } from '@shortlink/common/limits.ts';
import type { BufferHolder } from '@shortlink/common/throttling/buffer-budget.ts';
import { AdminService as AdminContract } from '@shortlink/proto/admin.ts';
import { CacheAdminService as CacheAdminContract, CacheService as CacheContract } from '@shortlink/proto/caches.ts';
import { ChangeService as ChangesContract } from '@shortlink/proto/changes.ts';
import { observeConnectionErrors } from '@shortlink/proto/connection-errors.ts';
import { Health } from '@shortlink/proto/health.ts';
import { KvService as KvContract } from '@shortlink/proto/kv.ts';
import { LinkAdminService, LinksService as LinksContract } from '@shortlink/proto/links.ts';
import { ManagedService } from '@shortlink/proto/managed.ts';
import { ServerReflection as AlphaReflection } from '@shortlink/proto/reflection-v1alpha.ts';
import { ServerReflection } from '@shortlink/proto/reflection.ts';
import { RoomService as RoomsContract } from '@shortlink/proto/rooms.ts';
import { SeriesService as SeriesContract } from '@shortlink/proto/series.ts';
import { StreamService as StreamsContract } from '@shortlink/proto/streams.ts';
import { TopicService } from '@shortlink/proto/topics.ts';
import { WaitingCalls } from '@shortlink/proto/waiting-calls.ts';
import { WatchService as WatchContract } from '@shortlink/proto/watch.ts';
import type { Backups } from '../../ports/backups.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Rooms } from '../../ports/rooms.ts';
import type { EventService } from '../../services/admin/audit-log/events.ts';
import type { ChunkService } from '../../services/admin/cluster/chunks.ts';
import type { AdminService } from '../../services/admin/cluster/nodes.ts';
import type { SalvageJobs } from '../../services/admin/cluster/salvage-jobs.ts';
import type { Acks } from '../../services/data/acks/acks.ts';
import type { CacheService } from '../../services/data/caches/caches.ts';
import type { KvService } from '../../services/data/kv/kv.ts';
import type { SeriesService } from '../../services/data/series/series.ts';
import type { LargeMessages } from '../../services/data/streams/large/large-messages.ts';
import type { StreamTails } from '../../services/data/streams/stream-tails.ts';
import type { StreamService } from '../../services/data/streams/streams.ts';
import type { ConsumerGroups } from '../../services/data/topics/consumer-groups.ts';
import type { Topics } from '../../services/data/topics/topics.ts';
import type { ChangeService } from '../../services/data/transactions/transactions.ts';
import type { WatchService } from '../../services/data/watch/watches.ts';
import type { DomainService } from '../../services/links/domains/domains.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { ManagedKeys } from '../../services/people/managed-keys.ts';
import type { Owners } from '../../services/people/owners.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { Http2Limits } from '../memory/http2-limits.ts';
import type { RequestMemory } from '../memory/request-memory.ts';
import { countClientError } from '../shared/dropped-connections.ts';
import { waitUntilQuiet } from '../shared/late-clients.ts';
import { boundAddress, handshakeTimeoutMs, listen, openConnections } from '../shared/listen.ts';
import type { RemovalWatch } from '../shared/removal-watch.ts';
import type { RequestLog } from '../shared/request-log.ts';
import { adminHandlers } from './admin-handlers.ts';
import { auditedCall } from './audited-calls.ts';
import { authorization } from './authorization.ts';
import { backupHandlers } from './backup-handlers.ts';
import { cacheAdminHandlers, cacheHandlers } from './cache-handlers.ts';
import { timeoutOf } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { CallTrace } from './call-trace.ts';
import { changesHandlers } from './changes-handlers.ts';
import { chunkHandlers } from './chunk-handlers.ts';
import { defaultGrpcLimits } from './grpc-limits.ts';
import type { GrpcLimits } from './grpc-limits.ts';
import { healthHandlers } from './health-handlers.ts';
import { kvHandlers } from './kv-handlers.ts';
import { linkAdminHandlers } from './link-admin-handlers.ts';
import { linksHandlers } from './links-handlers.ts';
import { managedHandlers } from './managed-handlers.ts';
import { addRawService } from './raw-service.ts';
import { reflectionHandlers } from './reflection-handlers.ts';
import { roomsHandlers } from './rooms-handlers.ts';
import { salvageHandlers } from './salvage-handlers.ts';
import { seriesHandlers } from './series-handlers.ts';
import { streamsHandlers } from './streams-handlers.ts';
import { topicHandlers } from './topic-handlers.ts';
import { watchHandlers } from './watch-handlers.ts';
import { withinMemory } from './within-memory.ts';
import { writeAhead } from './write-ahead.ts';

export interface GrpcServerOptions {
  readonly links: LinksService;
  readonly owners: Owners;
  /** The `links.publicUrl` option. */
  readonly linksUrl?: string | undefined;
  readonly kv: KvService;
  readonly events: EventService;
  readonly caches: CacheService;
  readonly changes: ChangeService;
  readonly series: SeriesService;
  readonly watches: WatchService;
  readonly streams: StreamService;
  readonly topics: Topics;
  readonly groups: ConsumerGroups;
  readonly acks: Acks;
  readonly largeMessages: LargeMessages;
  readonly streamTails: StreamTails;
  readonly rooms: Rooms;
  readonly admin: AdminService;
  readonly managedKeys: ManagedKeys;
  readonly domains: DomainService;
  readonly salvage: SalvageJobs;
  readonly chunks: ChunkService;
  readonly backups: Backups;
  readonly authenticator: Authenticator;
  readonly metrics: MetricsSink;
  readonly clock: Clock;
  /** The timeout of a call, or of one message in a stream, unless the client's deadline is earlier. */
  readonly timeoutMs: number;
  readonly removal?: RemovalWatch | undefined;
  /** The health service reports SERVING if this returns true and the server is not draining. */
  readonly isReady: () => boolean;
  /** Enables TLS. With `requestCert` and `ca`, clients may authenticate with a certificate. */
  readonly tls?: TlsOptions | undefined;
  /** Undefined if the node has no memory limit. */
  readonly memory?: RequestMemory | undefined;
  readonly requestLog?: RequestLog | undefined;
  readonly onDropped?: OnDropped | undefined;
  readonly limits?: Partial<GrpcLimits> | undefined;
  /** Called with unexpected errors, for which the client receives INTERNAL. */
  readonly onError: (error: unknown) => void;
}

/** Idle connections are closed after this time. Clients reconnect automatically. */
const connectionIdleMs = 10 * minuteMs;
const keepaliveTimeMs = 30_000;
const keepaliveTimeoutMs = 10_000;

export const contracts = [
  LinksContract,
  LinkAdminService,
  KvContract,
  CacheContract,
  CacheAdminContract,
  ChangesContract,
  WatchContract,
  StreamsContract,
  SeriesContract,
  TopicService,
  RoomsContract,
  AdminContract,
  ManagedService,
] as const;
const allContracts = [...contracts, Health, ServerReflection, AlphaReflection];
const methods: ReadonlyMap<string, DescMethod> = new Map(
  allContracts.flatMap((service) => service.methods.map((one) => [`/${service.typeName}/${one.name}`, one] as const)),
);
/** Other server-streaming calls reserve memory for their responses, like unary calls. */
const subscriptions = new Set<DescMethod>([StreamsContract.method.follow, RoomsContract.method.subscribe]);
/** The other services need the `api` scope. Those listed here also work under overload. */
const scopes: ReadonlyMap<string, Scope | undefined> = new Map<string, Scope | undefined>([
  [LinkAdminService.typeName, 'admin'],
  [AdminContract.typeName, 'admin'],
  [CacheAdminContract.typeName, 'admin'],
  [ManagedService.typeName, 'admin'],
  [Health.typeName, undefined],
]);

/**
 * Serves the gRPC API, health checks and reflection on a dedicated listener.
 *
 * The server accepts TCP or TLS connections itself and injects them into grpc-js. One interceptor authenticates every
 * call. Handlers receive raw bytes, decode them, call the protocol-independent services, and convert each ServiceError
 * to a gRPC status. Long-lived streams register in `openStreams`, so that a graceful shutdown can drain them.
 */
export class GrpcServer {
  readonly #grpc: Server;
  #injector: ConnectionInjector;
  readonly #listener: NetServer | TlsServer;
  readonly #streams = new Set<OpenStream>();
  readonly #connections: ReadonlySet<Socket>;
  #draining = false;

  constructor(options: GrpcServerOptions) {
    const { links, kv, changes, watches, streams, largeMessages, streamTails, admin, chunks, tls } = options;
    const limits = { ...defaultGrpcLimits, ...options.limits };
    const shortUrls = options.domains.shortUrls(options.linksUrl);
    const context: GrpcContext = { ...options, limits, shortUrls, openStreams: this.#streams };
    this.#grpc = new Server({
      'grpc.max_receive_message_length': limits.messageMaxBytes,
      'grpc.max_send_message_length': -1,
      'grpc.max_concurrent_streams': limits.callsPerConnectionMax,
      'grpc.max_connection_idle_ms': connectionIdleMs,
      'grpc.keepalive_time_ms': keepaliveTimeMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
      'grpc.enable_channelz': 0,
      interceptors: [guardedCalls(options, context)],
    });
    addRawService(this.#grpc, LinksContract, linksHandlers(context, links, options.owners));
    addRawService(this.#grpc, LinkAdminService, linkAdminHandlers(context, links));
    addRawService(this.#grpc, KvContract, kvHandlers(context, kv));
    addRawService(this.#grpc, CacheContract, cacheHandlers(context, options.caches));
    addRawService(this.#grpc, CacheAdminContract, cacheAdminHandlers(context, options.caches));
    addRawService(this.#grpc, ChangesContract, changesHandlers(context, changes, options.owners));
    addRawService(this.#grpc, SeriesContract, seriesHandlers(context, options.series));
    addRawService(this.#grpc, TopicService, topicHandlers(context, options));
    addRawService(this.#grpc, WatchContract, watchHandlers(context, watches, options.owners));
    addRawService(this.#grpc, RoomsContract, roomsHandlers(context, options.rooms));
    addRawService(
      this.#grpc,
      StreamsContract,
      streamsHandlers(context, { streams, tails: streamTails, largeMessages }),
    );
    addRawService(this.#grpc, AdminContract, {
      ...adminHandlers(context, admin),
      ...chunkHandlers(context, chunks),
      ...backupHandlers(context, options.backups),
      ...salvageHandlers(context, options.salvage),
    });
    addRawService(this.#grpc, ManagedService, managedHandlers(context, options));
    const health = { isServing: () => options.isReady() && !this.#draining, services: contracts.map(nameOf) };
    addRawService(this.#grpc, Health, healthHandlers(context, health));
    const reflection = reflectionHandlers(allContracts);
    addRawService(this.#grpc, ServerReflection, reflection);
    addRawService(this.#grpc, AlphaReflection, { serverReflectionInfo: reflection.serverReflectionInfo });

    // Inject connections from a separate listener. The grpc-js listener has no connection limit, and cannot make client
    // certificates optional.
    this.#injector = this.#grpc.createConnectionInjector(ServerCredentials.createInsecure());
    const inject = (socket: Socket): void => {
      socket.setNoDelay(true);
      // The injector may have been replaced since the last connection.
      observeConnectionErrors(this.#grpc, options.onDropped);
      this.#injector.injectConnection(socket);
    };
    this.#listener = tls === undefined ? createServer(inject) : newTlsListener(tls, inject, options.onDropped);
    this.#listener.maxConnections = limits.maxConnections;
    this.#connections = openConnections(this.#listener);
    admitConnections(this.#listener, options);
    options.removal?.onSweep(() => this.#sendGoAway());
    options.removal?.onRemoved(() => this.#drainStreams());
  }

  /**
   * Makes clients use a new connection for their next call, and lets running calls finish. The injector's own `drain`
   * is unsuitable, because it starts a timer that would abort the connections later, even if the node's removal had
   * been cancelled by then.
   */
  #sendGoAway(): void {
    if (this.#draining || this.#connections.size === 0) return;
    this.#injector.destroy();
    this.#injector = this.#grpc.createConnectionInjector(ServerCredentials.createInsecure());
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#listener, address);
    return boundAddress(this.#listener);
  }

  /** Uses this certificate for new connections. Existing connections are unaffected. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    if ('setSecureContext' in this.#listener) this.#listener.setSecureContext(context);
  }

  /**
   * Shuts down gracefully. Closes the port once clients have stopped connecting, or after `lameDuckMs`, then completes
   * pending requests and closes the streams. Resolves when all calls have finished.
   */
  async drain(lameDuckMs = 0): Promise<void> {
    this.#draining = true;
    await waitUntilQuiet(this.#listener, lameDuckMs);
    const closed = this.#closeListener();
    const ended = new Promise<void>((resolve) => this.#grpc.tryShutdown(() => resolve()));
    this.#drainStreams();
    await ended;
    await closed;
  }

  /** Aborts all calls immediately. Resolves when the port is released. */
  async close(): Promise<void> {
    this.#draining = true;
    const closed = this.#closeListener();
    this.#grpc.forceShutdown();
    // grpc-js would wait for clients to close their side, which may never happen.
    for (const socket of this.#connections) socket.destroy();
    await closed;
  }

  #drainStreams(): void {
    for (const stream of this.#streams) stream.drain();
  }

  async #closeListener(): Promise<void> {
    // Ignore errors, which mean only that the listener was already closed or never started.
    await new Promise<void>((resolve) => this.#listener.close(() => resolve()));
  }
}

function admitConnections(listener: NetServer, { memory, onDropped = () => {} }: GrpcServerOptions): void {
  listener.on('drop', () => onDropped('limit'));
  if (memory === undefined) return;
  const limits = new Http2Limits(memory, onDropped);
  listener.on('connection', (socket) => limits.admit(socket));
  listener.once('close', () => limits.stop());
}

function newTlsListener(tls: TlsOptions, onConnection: (socket: Socket) => void, onDropped?: OnDropped): TlsServer {
  const settings = { handshakeTimeout: handshakeTimeoutMs, ...tls, ALPNProtocols: ['h2'] };
  const listener = createTlsServer(settings, onConnection);
  // Unlike an HTTPS server, a TLS server leaves the connection open after a handshake timeout.
  listener.on('tlsClientError', (error, socket) => {
    countClientError(error, onDropped);
    socket.destroy();
  });
  return listener;
}

/**
 * Combines `withinMemory`, authorization and `writeAhead` in one interceptor, because each interceptor slows down every stream message.
 */
function guardedCalls(options: GrpcServerOptions, context: GrpcContext): ServerInterceptor {
  const guard = authorization(options.authenticator, scopeOf);
  const anonymous = { maxBytes: sharedLimits.publicBodyMaxBytes, memory: undefined, waiting: new WaitingCalls() };
  const authenticated = { maxBytes: context.limits.messageMaxBytes, memory: options.memory, waiting: undefined };
  const streams = new Set<BufferHolder>();
  options.memory?.output.cover(() => [...streams]);
  return (method, call) => {
    const { path } = method;
    const descriptor = defined(methods.get(path), 'the descriptor of a method');
    const scope = scopeOf(descriptor.parent.typeName);
    const trace = new CallTrace(context, path);
    const admitted = withinMemory(call, {
      ...(scope === undefined ? anonymous : authenticated),
      method,
      streams,
      trace,
      timeoutMs: () => timeoutOf(context, call),
      input: descriptor.input,
      isEssential: scope === 'admin',
      isSubscription: subscriptions.has(descriptor),
    });
    const inner = method.responseStream ? writeAhead(admitted) : admitted;
    return guard(method, scope === 'admin' ? auditedCall(options, path, inner) : inner, trace.onRejected);
  };
}

function scopeOf(service: string): Scope | undefined {
  return scopes.has(service) ? scopes.get(service) : 'api';
}

function nameOf({ typeName }: { readonly typeName: string }): string {
  return typeName;
}
