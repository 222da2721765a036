// SPDX-License-Identifier: Apache-2.0
import type { Operation } from './closed-loop.ts';

/** The connections of one run to one system. */
export interface Session {
  readonly operate: Operation;
  readonly close: () => Promise<void>;
}

/** A server under load. */
export interface Target {
  /** Name and version, such as `etcd 3.4.23`. */
  readonly name: string;
  /** The durability that an acknowledgement guarantees. */
  readonly durable: string;
  /** Describes the clients and their connections. */
  readonly clients: string;
  readonly pids: () => readonly number[];
  readonly open: () => Promise<Session>;
}
