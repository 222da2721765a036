// SPDX-License-Identifier: Apache-2.0
// A gateway lease lets a node serve a shard's redirects from its link caches although it has no replica. Each grant lists
// the links that have changed or are changing. The node records them in `LinkVersions` and publishes the lease, exactly
// as a replica does, so the serving threads make the same checks. See docs/spec/read-leases.md.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { GatewayGrant, GatewayRequest, GatewayResponse } from '../../core/lease/gateway-message.ts';
import { driftMarginMs, leaseLengthMs } from '../../core/lease/lease-times.ts';
import type { LogIndex } from '../../core/raft/model/types.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { decodeGatewayResponse, encodeGatewayRequest } from '../wire/gateway-lease-codec.ts';
import { encodeList, readModes } from '../wire/shard-payload.ts';
import type { Forwarder } from './forwarder.ts';
import type { LeaseDeps } from './lease-deps.ts';
import type { Replicas } from './replicas.ts';

export interface GatewayLeaseDeps extends Pick<LeaseDeps, 'clock' | 'linkVersions' | 'leaseBoard' | 'readNowMs'> {
  readonly replicas: Replicas;
  readonly forwarder: Forwarder;
  readonly random: Random;
  readonly observer: EngineObserver;
}

/** The polls to one node, until the first one that is denied or fails. */
interface Session {
  readonly id: number;
  readonly node: NodeId;
  grant: GatewayGrant | undefined;
  endMs: number;
}

/** The pause after a failure, unless another leader is known. */
const retryAfterMs = 1000;

/** Holds the gateway lease of one shard. */
export class GatewayLease {
  readonly #shard: ShardId;
  readonly #deps: GatewayLeaseDeps;
  readonly #newSlot: () => number;
  /** Cached links are tagged with this number, so a new one discards them all. */
  #slot: number;
  /** The cached links reflect all changes up to this index. They therefore outlast a session. */
  #settled: LogIndex = 0;
  #number = 0;
  #session: Session | undefined;
  #leader: NodeId | undefined;
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(shard: ShardId, deps: GatewayLeaseDeps, newSlot: () => number) {
    this.#shard = shard;
    this.#deps = deps;
    this.#newSlot = newSlot;
    this.#slot = newSlot();
  }

  get isPolling(): boolean {
    return this.#session !== undefined;
  }

  /** Requests the lease from one of these nodes, unless it is held or was denied recently. */
  acquire(nodes: readonly NodeId[]): void {
    const { clock, random } = this.#deps;
    if (this.#session !== undefined || clock.monotonicMs() < this.#retryAtMs) return;
    const node = this.#leader ?? nodes[random.int(Math.max(1, nodes.length))];
    this.#leader = undefined;
    if (node === undefined || !nodes.includes(node)) {
      this.#retryAtMs = clock.monotonicMs() + retryAfterMs;
      return;
    }
    const id = random.int(2 ** 26) * 2 ** 26 + random.int(2 ** 26);
    this.#session = { id, node, grant: undefined, endMs: Number.NEGATIVE_INFINITY };
    this.#poll(this.#session);
  }

  /** Stops using the lease, and then returns it, so that changes need not wait for its expiry. */
  end(): void {
    const { leaseBoard, linkVersions } = this.#deps;
    const session = this.#session;
    if (session === undefined) return;
    this.#session = undefined;
    leaseBoard.withdraw(this.#shard);
    for (const bucket of session.grant?.changing ?? []) linkVersions.changed(bucket);
    this.#send(session.node, { kind: 'return', id: session.id }, () => {});
  }

  #poll(session: Session): void {
    const { clock, replicas, observer } = this.#deps;
    const { id, node, grant } = session;
    const sentMs = clock.monotonicMs();
    const poll = { id, term: grant?.term ?? 0, acked: grant?.through ?? 0, settled: this.#settled };
    this.#send(node, { kind: 'poll', ...poll }, (response) => {
      if (this.#session !== session) return;
      if (response?.kind === 'grant') {
        if (grant === undefined) observer.log('debug', 'gateway lease acquired', { shard: this.#shard });
        this.#accept(session, response, sentMs);
        return this.#poll(session);
      }
      this.end();
      this.#leader = response && replicas.locations.nodeOf(this.#shard, response.lead);
      const isReferred = this.#leader !== undefined && this.#leader !== node;
      if (!isReferred) this.#retryAtMs = clock.monotonicMs() + retryAfterMs;
    });
  }

  /** L-I12: A link stops counting as changing only after everything that was read before its release is invalid. */
  #accept(session: Session, grant: GatewayGrant, sentMs: number): void {
    const { clock, linkVersions, leaseBoard, readNowMs } = this.#deps;
    for (const bucket of grant.changing) linkVersions.changing(bucket);
    if (grant.changed === undefined) this.#slot = this.#newSlot();
    else for (const bucket of grant.changed) linkVersions.invalidate(bucket);
    this.#settled = grant.settled;
    const publishedMs = clock.monotonicMs();
    if (publishedMs >= session.endMs) this.#number++;
    const endMs = sentMs + grant.durationMs - driftMarginMs;
    const timeMs = Math.max(grant.timeMs, readNowMs());
    leaseBoard.publish(this.#shard, { number: this.#number, slot: this.#slot, endMs, timeMs, publishedMs });
    for (const bucket of session.grant?.changing ?? []) linkVersions.changed(bucket);
    session.grant = grant;
    session.endMs = endMs;
  }

  #send(node: NodeId, request: GatewayRequest, respond: (response: GatewayResponse | undefined) => void): void {
    const { forwarder, replicas } = this.#deps;
    const payload = concatBytes(Uint8Array.of(readModes.gateway), encodeList([request], encodeGatewayRequest));
    const read = { kind: 'read', shard: this.#shard, payload, timeoutMs: leaseLengthMs, hops: 1 } as const;
    forwarder.forward(node, read, (status, reply) => respond(status === 'ok' ? responseOf(reply) : undefined));
    replicas.wake();
  }
}

function responseOf(reply: Uint8Array): GatewayResponse | undefined {
  try {
    return decodeGatewayResponse(reply);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
