// SPDX-License-Identifier: Apache-2.0
import type { SnapshotSink, SnapshotSource } from '../../../ports/peers.ts';
import { decodeSnapshotHeader } from '../../snapshots/snapshot-codec.ts';
import type { TestCluster } from '../../testing/test-cluster.ts';

interface Stream {
  readonly source: SnapshotSource;
  readonly sink: SnapshotSink;
}

/**
 * Intercepts the snapshots that running nodes send for shard 1. The snapshot parts are delivered only when the test
 * calls `finish`.
 */
export class HeldSnapshots {
  /** The number of streams that receivers have opened. */
  opened = 0;
  /** The number of parts that have arrived. */
  parts = 0;
  /** The errors with which receivers rejected a stream or a part. */
  readonly rejections: string[] = [];
  readonly #streams: Stream[] = [];

  constructor(cluster: TestCluster) {
    for (const { deps, nodeId } of cluster.engines) {
      const send = deps.peers.sendSnapshot.bind(deps.peers);
      deps.peers.sendSnapshot = (to, source) => {
        if (decodeSnapshotHeader(source.header).shard !== 1) return send(to, source);
        const receiver = cluster.engines.find((engine) => engine.nodeId === to);
        void Promise.resolve().then(() => this.#open(source, () => receiver?.onSnapshot(nodeId, source.header)));
      };
    }
  }

  /** Delivers all parts of the open snapshot streams. */
  finish(): void {
    for (const { source, sink } of this.#streams.splice(0)) {
      try {
        for (let part = source.next(); part !== undefined; part = source.next()) {
          sink.part(part);
          this.parts++;
        }
        sink.end();
        source.close('finished');
      } catch (error) {
        sink.abort();
        this.#recordRejection(source, error);
      }
    }
  }

  #open(source: SnapshotSource, receive: () => SnapshotSink | undefined): void {
    try {
      const sink = receive();
      if (sink === undefined) throw new Error('no such node');
      this.#streams.push({ source, sink });
      this.opened++;
    } catch (error) {
      this.#recordRejection(source, error);
    }
  }

  #recordRejection(source: SnapshotSource, error: unknown): void {
    this.rejections.push(String(error));
    source.close('failed');
  }
}
