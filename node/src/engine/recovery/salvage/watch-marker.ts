// SPDX-License-Identifier: Apache-2.0
// Makes a node leave Raft if a marker in the object store shows that the node's cluster was salvaged and the node was
// not one of the survivors. This covers nodes that return after the survivors have been shut down.
import type { Timers } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import type { EngineApi } from '../../contract/engine-api.ts';
import { getSalvageDocument, markerName } from './salvage-documents.ts';
import { salvageState } from './salvage-node.ts';

export interface MarkerWatchPorts extends BackupStore {
  readonly engine: Pick<EngineApi, 'admin'>;
  readonly timers: Timers;
  readonly onFatal: (error: unknown) => void;
}

const checkEveryMs = 30_000;
/** An unavailable object store must not keep a node from starting. */
const firstCheckMaxMs = 2000;

/**
 * Polls for the marker. Resolves after the first check, so that a node can wait for it before serving.
 * @returns a function that stops the polling.
 */
export async function watchSalvageMarker(ports: MarkerWatchPorts): Promise<() => void> {
  const { timers, onFatal } = ports;
  let isStopped = false;
  let cancel = (): void => {};
  const round = async (): Promise<void> => {
    await checkMarker(ports).catch((error: unknown) => {
      if (!isStopped && !(error instanceof ObjectStoreError)) onFatal(error);
    });
    if (!isStopped) cancel = timers.after(checkEveryMs, () => void round());
  };
  const { promise: timeout, resolve } = Promise.withResolvers<void>();
  const cancelTimeout = timers.after(firstCheckMaxMs, resolve);
  await Promise.race([round(), timeout]);
  cancelTimeout();
  return () => {
    isStopped = true;
    cancel();
  };
}

async function checkMarker(ports: MarkerWatchPorts): Promise<void> {
  const { map, nodeId, hasLeftRaft } = await salvageState(ports.engine);
  if (map === undefined || hasLeftRaft) return;
  const { clusterId } = map;
  const mark = await getSalvageDocument({ ...ports, clusterId }, 'salvage', markerName(clusterId));
  if (mark === undefined) return;
  // A corrupt marker still means that the cluster was salvaged.
  const survivors = mark instanceof Error ? [] : mark.survivors.map(({ id }) => id);
  if (!survivors.includes(nodeId)) await salvageState(ports.engine, survivors);
}
