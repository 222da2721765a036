// SPDX-License-Identifier: Apache-2.0
// Reads what a restored state shows about the old cluster's settings. Node options themselves are not stored.
// All functions throw ChunkCorruptError, ObjectMissingError and ObjectStoreError.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { hasFields, isListOf, isText } from '@shortlink/common/shape.ts';
import { isWebhook } from '../../../core/access/stored-webhook.ts';
import { readShape } from '../../../core/cluster/map-codec.ts';
import { decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { decodeRun } from '../../../core/statemachine/rows/event-run.ts';
import { decodeRecordRow } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import { runRows, tableRows } from './state-rows.ts';
import type { StateRows } from './state-rows.ts';

const hasLastBackup = hasFields<{ last: { clusterId: string } }>({
  last: hasFields<{ clusterId: string }>({ clusterId: isText }),
});
/** The credential of audited requests while authentication is disabled. */
const anonymous = 'anonymous';

/** Returns the IDs of the webhooks that are paused only because of a restore. `changed` replaces their record. */
export async function pausedWebhooks(state: StateRows, changed?: Uint8Array): Promise<readonly string[]> {
  const ids: string[] = [];
  for await (const value of valuesOf(state, 'webhook'))
    for (const { id, paused } of readShape(changed ?? value, isListOf(isWebhook)) ?? [])
      if (paused === undefined) ids.push(id);
  return ids;
}

/** Returns whether the audit log proves that authentication was disabled, and no key, person or token contradicts it. */
export async function wasOpen(state: StateRows): Promise<boolean> {
  for (const kind of ['apiKey', 'user'] as const) if ((await valuesOf(state, kind).next()).done !== true) return false;
  let hasAnonymous = false;
  for await (const credential of credentialsIn(state)) {
    if (credential === anonymous) hasAnonymous = true;
    else if (credential !== undefined) return false;
  }
  return hasAnonymous;
}

async function* credentialsIn(state: StateRows): AsyncGenerator<string | undefined> {
  for await (const value of valuesOf(state, 'event')) yield decodeEvent(value).credential;
  for (const shard of state)
    for await (const rows of runRows(shard)) {
      const runs = rows.flatMap(({ value }) => decodeRecordRow(value) ?? []);
      yield* new Set(runs.flatMap(decodeRun).map(({ credential }) => credential));
    }
}

/** A restored cluster inherits its source's record, so only a backup of this cluster counts. */
export async function madeBackups(state: StateRows, clusterId: ClusterId): Promise<boolean> {
  for await (const value of valuesOf(state, 'backupState'))
    if (readShape(value, hasLastBackup)?.last.clusterId === clusterId) return true;
  return false;
}

async function* valuesOf(state: StateRows, kind: RecordKind): AsyncGenerator<Uint8Array> {
  for await (const rows of tableRows(state, kind))
    yield* rows.flatMap(({ value }) => decodeRecordRow(value)?.value ?? []);
}
