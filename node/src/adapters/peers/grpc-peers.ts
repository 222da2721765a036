// SPDX-License-Identifier: Apache-2.0
// The gRPC transport between nodes. Each pair of nodes shares one bidirectional `Exchange` stream, which the node with
// the smaller ID dials. After both sides have exchanged hellos, the stream carries frames with Raft messages,
// heartbeats and forwarded requests. Sending never blocks: if a peer is disconnected or too many bytes are queued for
// it, messages are dropped. Raft later resends the dropped Raft messages. Snapshots and formation requests use separate
// calls.
import { create } from '@bufbuild/protobuf';
import { Server, status } from '@grpc/grpc-js';
import type { sendUnaryData, ServerUnaryCall, ServerDuplexStream, ServerReadableStream } from '@grpc/grpc-js';
import type { NodeId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { BytePacer } from '@shortlink/common/throttling/byte-pacer.ts';
import { observeConnectionErrors } from '@shortlink/proto/connection-errors.ts';
import type { OnConnectionError } from '@shortlink/proto/connection-errors.ts';
import { serviceDefinition } from '@shortlink/proto/grpc-service.ts';
import { FormationResponseSchema, Peer } from '@shortlink/proto/peer.ts';
import type { FormationRequest, FormationResponse, SnapshotChunk, SnapshotDone } from '@shortlink/proto/peer.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import type { PeerFrame, PeerHandler, Peers, SnapshotSource } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import { Acceptor } from './acceptor.ts';
import { Channels, serverCredentials, serverOptions } from './channels.ts';
import { Dialer } from './dialer.ts';
import { exchangeMethod } from './exchange-call.ts';
import { limitFirstMessage } from './first-message.ts';
import type { PeerMemory } from './first-message.ts';
import { FormationClient } from './formation-client.ts';
import { FrameEncoder } from './frame-codec.ts';
import type { Self } from './hello.ts';
import { LinkTable } from './link-table.ts';
import type { PeerCertificates } from './peer-certificates.ts';
import type { PeerLink } from './peer-link.ts';
import { requireNames } from './peer-names.ts';
import type { PeersObserver } from './peers-observer.ts';
import { widenServerWindows } from './server-window.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotSender } from './snapshot-sender.ts';

/** How long open calls may take to finish when the node stops. */
const shutdownGraceMs = 500;
/**
 * The maximum number of event loop iterations that `flush` waits. If data is still unsent after that, the peer's flow
 * control window is full, and waiting longer does not help.
 */
const flushMaxPasses = 4;
/**
 * Node channel packets are dropped once a peer's send queue exceeds this fraction of `queueMaxBytes`. This leaves the
 * rest of the queue for Raft messages.
 */
const channelShareOfQueue = 0.75;

export interface GrpcPeersOptions {
  readonly self: Self;
  /** `host:port`. Port 0 selects a free port. */
  readonly listen: string;
  /** The certificates for mutual TLS with every peer. Undefined for plaintext. */
  readonly tls?: PeerCertificates | undefined;
  /** The names in the certificates of callers that need not be members. See `peer-names.ts`. */
  readonly allowedNames?: readonly string[] | undefined;
  /** The members that this node knows of before it has a cluster map. */
  readonly configuredAddresses?: readonly string[] | undefined;
  /** The combined rate limit for all snapshots that this node sends. */
  readonly snapshotBytesPerSecond: number;
  /** The number of snapshots that may arrive at once; 8 by default. */
  readonly maxSnapshots?: number;
  /** Undefined if the node has no memory limit. */
  readonly memory?: PeerMemory | undefined;
  /** Raft messages to a peer are dropped while more than this many bytes are queued for it. */
  readonly queueMaxBytes: number;
  readonly handler: PeerHandler;
  readonly observer: PeersObserver;
  readonly onDropped?: OnConnectionError;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
}

export interface GrpcPeers {
  readonly peers: Peers;
  /** Starts listening and dialling peers. Resolves with the bound port, or rejects if the address cannot be bound. */
  start(): Promise<number>;
}

export function createGrpcPeers(options: GrpcPeersOptions): GrpcPeers {
  const peers = new GrpcTransport(options);
  return { peers, start: () => peers.start() };
}

class GrpcTransport implements Peers {
  readonly #options: GrpcPeersOptions;
  readonly #channels: Channels;
  readonly #links: LinkTable;
  readonly #encoder = new FrameEncoder(limits.peerFrameMaxBytes);
  readonly #dialers = new Map<NodeId, Dialer>();
  readonly #snapshots: SnapshotSender;
  readonly #formationClient: FormationClient;
  readonly #server: Server;
  readonly #unflushed = new Set<PeerLink>();
  #addresses: ReadonlyMap<NodeId, string> = new Map();
  #started = false;
  #stopWidening: () => void = () => {};
  #closed = false;

  constructor(options: GrpcPeersOptions) {
    this.#options = options;
    const { self, timers, observer, clock, handler, tls, allowedNames = [] } = options;
    const members = (): readonly string[] => [...this.#addresses.values(), ...(options.configuredAddresses ?? [])];
    const nameCheck = tls === undefined ? [] : [requireNames(tls, allowedNames, members)];
    this.#server = new Server({ ...serverOptions, interceptors: [limitFirstMessage(options.memory), ...nameCheck] });
    this.#channels = new Channels(tls);
    this.#links = new LinkTable(handler, observer);
    this.#formationClient = new FormationClient(this.#channels, timers);
    this.#snapshots = new SnapshotSender({
      self,
      channels: this.#channels,
      addressOf: (node) => this.#addresses.get(node),
      pacer: new BytePacer(clock, options.snapshotBytesPerSecond),
      timers,
      observer,
    });
    const acceptor = new Acceptor({ self, links: this.#links, clock, timers, observer });
    const receiver = new SnapshotReceiver({ self, handler, timers, observer, maxReceiving: options.maxSnapshots ?? 8 });
    this.#server.addService(
      { ...serviceDefinition(Peer), exchange: exchangeMethod },
      {
        exchange: (call: ServerDuplexStream<Buffer, Buffer>) => acceptor.accept(call),
        sendSnapshot: (call: ServerReadableStream<SnapshotChunk, SnapshotDone>, done: sendUnaryData<SnapshotDone>) =>
          receiver.receive(call, done),
        formation: (
          call: ServerUnaryCall<FormationRequest, FormationResponse>,
          done: sendUnaryData<FormationResponse>,
        ) => void serveFormationRequest(handler, call.request.payload, done),
      },
    );
  }

  async start(): Promise<number> {
    const { listen, tls } = this.#options;
    const port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(listen, serverCredentials(tls), (error, bound) =>
        error === null ? resolve(bound) : reject(listenError(listen, error)),
      );
    });
    observeConnectionErrors(this.#server, this.#options.onDropped);
    this.#started = true;
    this.#stopWidening = widenServerWindows();
    this.#dialPeers();
    return port;
  }

  setPeers(addressesByNode: ReadonlyMap<NodeId, string>): void {
    this.#addresses = new Map(addressesByNode);
    this.#dialPeers();
  }

  #dialPeers(): void {
    if (!this.#started || this.#closed) return;
    const { self, timers, random, observer } = this.#options;
    for (const [node, dialer] of this.#dialers) {
      if (this.#addresses.get(node) === dialer.address) continue;
      this.#dialers.delete(node);
      dialer.stop();
    }
    for (const [peer, address] of this.#addresses) {
      // Each pair of nodes has one stream, which the node with the smaller ID opens.
      if (peer <= self.nodeId || this.#dialers.has(peer)) continue;
      const shared = { self, channels: this.#channels, links: this.#links, timers, random, observer };
      this.#dialers.set(peer, new Dialer({ ...shared, peer, address }));
    }
  }

  send(to: NodeId, frame: PeerFrame): void {
    const link = this.#links.get(to);
    const { queueMaxBytes, observer } = this.#options;
    const maxBytes = queueMaxBytes * (frame.packet === undefined ? 2 : channelShareOfQueue);
    if (link === undefined || link.pendingBytes > maxBytes) {
      observer.count('frameDropped');
      return;
    }
    const congested = link.pendingBytes > queueMaxBytes;
    // Drop only Raft messages, which are resent. A dropped reply would make its caller wait for the timeout.
    if (congested && frame.raft.length > 0) observer.count('frameDropped');
    const { parts, tooLarge } = this.#encoder.encode(congested ? { ...frame, raft: [] } : frame);
    if (tooLarge > 0) {
      observer.count('frameDropped');
      observer.log('error', 'dropped messages that exceed the maximum frame size', { peer: to, messages: tooLarge });
    }
    for (const part of parts) link.write(part);
    this.#unflushed.add(link);
  }

  flush(): Promise<void> | undefined {
    if (this.#unflushed.size === 0) return undefined;
    let passes = 0;
    for (const link of this.#unflushed) passes = Math.max(passes, link.takeUnflushed());
    this.#unflushed.clear();
    return passEventLoop(Math.min(passes, flushMaxPasses));
  }

  sendSnapshot(to: NodeId, source: SnapshotSource): void {
    this.#snapshots.send(to, source);
  }

  isConnected(to: NodeId): boolean {
    return this.#links.get(to) !== undefined;
  }

  call(address: string, requestBytes: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return this.#formationClient.send(address, requestBytes, timeoutMs);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#links.close();
    for (const dialer of this.#dialers.values()) dialer.stop();
    this.#dialers.clear();
    this.#snapshots.close();
    this.#formationClient.close();
    this.#stopWidening();
    await new Promise<void>((resolve) => {
      const cancel = this.#options.timers.after(shutdownGraceMs, () => {
        this.#server.forceShutdown();
        resolve();
      });
      this.#server.tryShutdown(() => {
        cancel();
        resolve();
      });
    });
  }
}

/**
 * Yields to the event loop so that queued messages reach the operating system. A stream has only one write in flight,
 * so each message takes one event loop iteration.
 */
async function passEventLoop(passes: number): Promise<void> {
  for (let pass = 0; pass < passes; pass++) await new Promise((resolve) => setImmediate(resolve));
}

async function serveFormationRequest(
  handler: PeerHandler,
  requestBytes: Uint8Array,
  done: sendUnaryData<FormationResponse>,
): Promise<void> {
  try {
    done(null, create(FormationResponseSchema, { payload: await handler.onCall(requestBytes) }));
  } catch (error) {
    done({ code: status.INTERNAL, details: error instanceof Error ? error.message : String(error) });
  }
}

function listenError(address: string, cause: Error): Error {
  const advice = 'stop the process using that address, or choose another local address';
  return new Error(`cannot listen for other nodes on ${address}: ${cause.message}; ${advice}`, { cause });
}
