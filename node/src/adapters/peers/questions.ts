// SPDX-License-Identifier: Apache-2.0
// Asks other nodes for their state while a cluster forms or this node joins one.
import { create } from '@bufbuild/protobuf';
import type { Client } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { FormationRequestSchema, Peer } from '@shortlink/proto/peer.ts';
import type { CancelTimer, Timers } from '../../ports/clock.ts';
import type { Channels } from './channels.ts';

const maxChannels = 64;
/** Nodes ask every second or two. The channel stays open between two questions. */
const idleMs = 10_000;

interface Line {
  readonly client: Client;
  waiting: number;
  cancelIdle: CancelTimer;
}

/** Sends questions to addresses whose nodes need not be peers yet. */
export class Questions {
  readonly #channels: Channels;
  readonly #timers: Timers;
  readonly #lineByAddress = new Map<string, Line>();
  #closed = false;

  constructor(channels: Channels, timers: Timers) {
    this.#channels = channels;
    this.#timers = timers;
  }

  /** @throws ServiceError `unavailable` when no answer comes in time */
  async ask(address: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const line = this.#lineTo(address);
    line.waiting++;
    line.cancelIdle();
    try {
      const deadline = Date.now() + timeoutMs;
      const request = create(FormationRequestSchema, { payload: question });
      const response = await serviceClient(Peer, line.client).formation(request, { deadline });
      return response.payload;
    } catch (error) {
      // A failed channel waits before it connects again, and may keep an old address of a name: the next question needs a new one.
      this.#drop(address, line);
      throw new ServiceError('unavailable', `${address} did not respond: ${reasonOf(error)}`, { cause: error });
    } finally {
      line.waiting--;
      if (line.waiting === 0) line.cancelIdle = this.#timers.after(idleMs, () => this.#drop(address, line));
    }
  }

  close(): void {
    this.#closed = true;
    for (const [address, line] of this.#lineByAddress) this.#drop(address, line);
  }

  #lineTo(address: string): Line {
    if (this.#closed) throw new ServiceError('unavailable', 'the node is shutting down');
    const known = this.#lineByAddress.get(address);
    if (known !== undefined) return known;
    if (this.#lineByAddress.size >= maxChannels)
      throw new ServiceError('overloaded', `requests to ${maxChannels} addresses are already in progress`);
    const line = { client: this.#channels.open(address), waiting: 0, cancelIdle: () => {} };
    this.#lineByAddress.set(address, line);
    return line;
  }

  #drop(address: string, line: Line): void {
    line.cancelIdle();
    if (this.#lineByAddress.get(address) !== line) return;
    this.#lineByAddress.delete(address);
    line.client.close();
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
