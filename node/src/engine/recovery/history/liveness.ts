// SPDX-License-Identifier: Apache-2.0
// Lets a restore find out whether its source cluster is running, with no connection but the object store (M-I14). The
// restore creates a probe object, and any node that leads a Raft group deletes it. This needs no synchronized clocks,
// costs an idle cluster no writes, and ignores the survivors of a cluster that has lost every quorum.
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { livenessIntervalName, livenessIntervalPrefix, livenessProbeName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { Random } from '../../../ports/random.ts';
import { getDocumentBytes, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';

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
  if ((await objects.head(name, { timeoutMs })) !== undefined) await objects.delete(name, { timeoutMs });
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
  await from.objects.put(name, random.bytes(probeBytes), { timeoutMs });
  const probe = await getDocumentBytes(from, name);
  if (probe === undefined) return true;
  for (let poll = 0; poll < polls; poll++) {
    onProgress('seconds waited for a response from the old cluster', poll, polls);
    await sleep(pollMs);
    const current = await getDocumentBytes(from, name);
    // Another restore may have created a new probe since the cluster deleted this one.
    if (current === undefined || !equalBytes(current, probe)) return true;
  }
  return false;
}
