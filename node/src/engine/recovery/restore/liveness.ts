// SPDX-License-Identifier: Apache-2.0
// Lets a restore find out whether its source cluster is running, with no connection but the object store (M-I14). The
// restore creates a probe object, and any node that leads a Raft group deletes it. This needs no synchronized clocks,
// costs an idle cluster no writes, and ignores the survivors of a cluster that has lost every quorum.
//
// A bucket may reject one kind of request for days, so each step has an alternative: a node that cannot read the probe
// lists it, and a node that cannot delete it creates a response object. A new history token also counts as a response.
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import {
  livenessIntervalName,
  livenessIntervalPrefix,
  livenessProbeName,
  livenessResponseName,
} from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { Random } from '../../../ports/random.ts';
import { getDocumentBytes, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { listHistory } from '../../cold/object-store/history-guard.ts';

interface Prober {
  readonly from: BackupStore;
  readonly random: Random;
  readonly sleep: (durationMs: number) => Promise<void>;
  readonly onProgress: (what: string, done: number, total: number) => void;
}

/** Nodes look for the probe at this interval, or once per checkpoint interval if that is shorter. */
export const livenessIntervalMaxMs = 5000;
const intervalsWaited = 3;
/** Allows for an election and for slow requests. */
const marginMs = 5000;
const pollMs = 1000;
const probeBytes = 16;
const timeoutMs = 5000;

/** Records that the cluster responds to probes, and how quickly. @throws ObjectStoreError */
export async function announceLiveness(store: BackupStore, clusterId: ClusterId, intervalMs: number): Promise<void> {
  const name = livenessIntervalName(clusterId, Math.ceil(intervalMs));
  await putDocument(store, name, { kind: 'interval', version: documentVersion, clusterId });
}

/** @throws ObjectStoreError */
export async function respondToProbe({ objects }: BackupStore, clusterId: ClusterId): Promise<void> {
  const name = livenessProbeName(clusterId);
  const probe = await objects.head(name, { timeoutMs }).catch(async (error: unknown) => {
    if (!(error instanceof ObjectStoreError)) throw error;
    return (await objects.list({ prefix: name, limit: 1 }, { timeoutMs })).objects[0];
  });
  if (probe === undefined) return;
  try {
    await objects.delete(name, { timeoutMs });
  } catch (error) {
    await objects.put(livenessResponseName(clusterId), Uint8Array.of(1), { timeoutMs });
    throw error;
  }
}

/**
 * Returns whether the cluster responds to a probe in `context.from`. The probe is left in place, because a concurrent
 * restore would mistake its deletion for a response.
 * @throws ObjectStoreError
 */
export async function isRunning(context: Prober, clusterId: ClusterId): Promise<boolean> {
  const { from, random, sleep, onProgress } = context;
  const [longest] = await listSequence(from, livenessIntervalPrefix(clusterId));
  if (longest === undefined) return false;
  const polls = Math.ceil((intervalsWaited * Math.min(longest.sequence, livenessIntervalMaxMs) + marginMs) / pollMs);
  const name = livenessProbeName(clusterId);
  await deleteOldResponse(from, clusterId);
  const token = await newestToken(from, clusterId);
  await from.objects.put(name, random.bytes(probeBytes), { timeoutMs });
  const probe = await getDocumentBytes(from, name);
  if (probe === undefined) return true;
  for (let poll = 0; poll < polls; poll++) {
    onProgress('seconds waited for a response from the old cluster', poll, polls);
    await sleep(pollMs);
    const current = await getDocumentBytes(from, name);
    // Another restore may have created a new probe since the cluster deleted this one.
    if (current === undefined || !equalBytes(current, probe)) return true;
    if (await hasResponse(from, clusterId)) return true;
  }
  return (await newestToken(from, clusterId)) > token;
}

async function hasResponse({ objects }: BackupStore, clusterId: ClusterId): Promise<boolean> {
  return (await objects.head(livenessResponseName(clusterId), { timeoutMs })) !== undefined;
}

/** A cluster that is still running creates its response again. */
async function deleteOldResponse(store: BackupStore, clusterId: ClusterId): Promise<void> {
  if (!(await hasResponse(store, clusterId))) return;
  await store.objects.delete(livenessResponseName(clusterId), { timeoutMs }).catch((cause: unknown) => {
    if (!(cause instanceof ObjectStoreError)) throw cause;
    const message =
      `cannot determine whether cluster ${clusterId} is still running; allow deletions, or stop its nodes and ` +
      `pass --take-over (takeOver in a ShortLinkCluster): ${cause.message}`;
    throw new ObjectStoreError(cause.kind, message, { cause });
  });
}

async function newestToken(store: BackupStore, clusterId: ClusterId): Promise<number> {
  return (await listHistory(store, clusterId)).tokens[0] ?? 0;
}
