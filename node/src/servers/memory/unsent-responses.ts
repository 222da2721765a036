// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';

/** Charges HTTP responses that have no reservation to a buffer budget, until they have been sent. */
export class UnsentResponses {
  readonly #budget: BufferBudget;
  readonly #connections = new Map<Socket, { bytes: number }>();

  constructor(budget: BufferBudget) {
    this.#budget = budget;
    budget.cover(() =>
      [...this.#connections].map(([socket, { bytes }]) => ({
        bytes: socket.destroyed ? 0 : bytes,
        close: () => void socket.destroy(),
      })),
    );
  }

  add(response: ServerResponse, bytes: number): void {
    const { socket } = response.req;
    if (response.writableFinished || socket.destroyed) return;
    const unsent = this.#connections.get(socket) ?? this.#open(socket);
    unsent.bytes += bytes;
    response.once('finish', () => {
      unsent.bytes -= bytes;
    });
    this.#budget.charge(bytes);
  }

  #open(socket: Socket): { bytes: number } {
    const unsent = { bytes: 0 };
    this.#connections.set(socket, unsent);
    socket.once('close', () => this.#connections.delete(socket));
    return unsent;
  }
}
