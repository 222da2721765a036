// SPDX-License-Identifier: Apache-2.0
// Requests the state of other nodes while a cluster forms, or while this node joins one.
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { Client } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { FormationRequestSchema, Peer } from '@shortlink/proto/peer.ts';
import type { CancelTimer, Timers } from '../../ports/clock.ts';
import type { Channels } from './channels.ts';
import { connectionFailure } from './connection-failure.ts';

const maxChannels = 64;
/**
 * How long an idle channel stays open. Nodes send a request every second or two, so the channel is reused between
 * requests.
 */
const idleMs = 10_000;

interface Connection {
  readonly client: Client;
  waiting: number;
  cancelIdle: CancelTimer;
}

/** Sends requests to nodes that may not be peers yet. */
export class FormationClient {
  readonly #channels: Channels;
  readonly #timers: Timers;
  readonly #connectionByAddress = new Map<string, Connection>();
  #closed = false;

  constructor(channels: Channels, timers: Timers) {
    this.#channels = channels;
    this.#timers = timers;
  }

  /** @throws ServiceError `unavailable` when no response arrives in time */
  async send(address: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const connection = this.#connectionTo(address);
    connection.waiting++;
    connection.cancelIdle();
    try {
      const deadline = Date.now() + timeoutMs;
      const request = create(FormationRequestSchema, { payload });
      const response = await serviceClient(Peer, connection.client).formation(request, { deadline });
      return response.payload;
    } catch (error) {
      // Drop the channel. After a failure it would back off before reconnecting, and might keep a stale DNS result.
      this.#drop(address, connection);
      throw new ServiceError('unavailable', `${address} did not respond: ${reasonOf(error)}`, { cause: error });
    } finally {
      connection.waiting--;
      if (connection.waiting === 0)
        connection.cancelIdle = this.#timers.after(idleMs, () => this.#drop(address, connection));
    }
  }

  close(): void {
    this.#closed = true;
    for (const [address, connection] of this.#connectionByAddress) this.#drop(address, connection);
  }

  #connectionTo(address: string): Connection {
    if (this.#closed) throw new ServiceError('unavailable', 'the node is shutting down');
    const known = this.#connectionByAddress.get(address);
    if (known !== undefined) return known;
    if (this.#connectionByAddress.size >= maxChannels)
      throw new ServiceError('overloaded', `requests to ${maxChannels} addresses are already in progress`);
    const connection = { client: this.#channels.open(address), waiting: 0, cancelIdle: () => {} };
    this.#connectionByAddress.set(address, connection);
    return connection;
  }

  #drop(address: string, connection: Connection): void {
    connection.cancelIdle();
    if (this.#connectionByAddress.get(address) !== connection) return;
    this.#connectionByAddress.delete(address);
    connection.client.close();
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof Error && 'code' in error && error.code === status.DEADLINE_EXCEEDED)
    return 'the request timed out';
  return connectionFailure(error instanceof Error ? error.message : String(error));
}
