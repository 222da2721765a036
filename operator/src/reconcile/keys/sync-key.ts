// SPDX-License-Identifier: Apache-2.0
// Makes the keys of one ShortLinkAPIKey match it. A token is known only when its key is created, so the Secret decides
// which key is current. If the Secret has no valid token for the requested rotation, a key is created and then stored.
// Only after that are the other keys retired: one that was replaced on request gets an expiry time, and the rest are revoked.
// A crash between these steps leaves a key whose token is in no Secret, and the next sync revokes it.
import { durationMs } from '../../crd/duration.ts';
import type { ShortLinkAPIKey } from '../../crd/shortlink-api-key.gen.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KeyApi, KeySettings, ManagedKey } from '../../ports/key-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import { creatorOf } from './key-access.ts';
import type { KeySecret, SecretContent } from './key-secret.ts';
import type { KeyOutcome } from './key-status.ts';

export interface KeySync {
  readonly keys: KeyApi;
  readonly resource: ShortLinkAPIKey;
  /** The role of the keys, which the cluster must allow. */
  readonly role: string;
  readonly secret: KeySecret;
  readonly sha256: Digest;
  readonly nowMs: number;
  /** Called after the token of a new key has been stored. */
  readonly onIssued: (id: string) => void;
}

type CopySync = Omit<KeySync, 'onIssued'>;

/** The statuses with which RBAC, quotas, admission policies and immutable Secrets reject a write. */
const rejectionStatuses: ReadonlySet<number> = new Set([400, 403, 422]);

/** @throws ClusterError or KubeError */
export async function syncKey(sync: KeySync, signal: AbortSignal): Promise<KeyOutcome> {
  const { keys, resource, secret } = sync;
  const existing = await keys.list(creatorOf(resource), signal);
  // This comes first, so that a problem with the Secret cannot preserve permissions that the spec has withdrawn.
  for (const key of existing) await updateSettings(sync, key, signal);
  try {
    const content = await secret.read(signal);
    if (typeof content === 'string') return conflict(secret.name, content);
    const { id, previousId } = await storeCurrent(sync, existing, content, signal);
    for (const key of existing) if (key.id !== id) await retire(sync, key, previousId, signal);
    const message = `the Secret ${secret.name} contains a valid token`;
    return { reason: 'Synced', message, stored: { keyID: id, secretName: secret.name } };
  } catch (error) {
    if (!(error instanceof KubeError) || !rejectionStatuses.has(error.status)) throw error;
    return { reason: 'SecretRejected', message: `cannot write the Secret ${secret.name}: ${error.message}` };
  }
}

/**
 * Maintains a key in a cluster to which its resource does not refer: a restored copy before the resource moves there,
 * or the previous cluster afterwards. The key remains valid for as long as it would in the resource's own cluster. No
 * key is created, and the Secret is only read. @throws ClusterError or KubeError
 */
export async function syncCopy(sync: CopySync, key: ManagedKey, signal: AbortSignal): Promise<void> {
  await updateSettings(sync, key, signal);
  const content = await sync.secret.read(signal);
  if (typeof content === 'string') await retire(sync, key, sync.resource.status?.keyID, signal);
  else if (content.token === '') await retire(sync, key, await keyInUse(sync, [key], content, signal), signal);
  else if (key.tokenHash !== sync.sha256(content.token)) await retire(sync, key, content.previousId, signal);
}

async function updateSettings({ keys, resource, role }: CopySync, key: ManagedKey, signal: AbortSignal): Promise<void> {
  if (key.role !== role || key.requestsPerMinute !== resource.spec.requestsPerMinute)
    await keys.update(key.id, settingsOf(resource, role, key.expiresAtMs), signal);
}

/** Ensures that the Secret is up to date, and returns the ID of its key and of the key that this one replaced. */
async function storeCurrent(
  { keys, resource, role, secret, sha256, onIssued }: KeySync,
  existing: readonly ManagedKey[],
  content: SecretContent,
  signal: AbortSignal,
): Promise<{ readonly id: string; readonly previousId: string }> {
  const hash = sha256(content.token);
  // A key with an expiry time has been replaced, and writing its token back to the Secret must not revive it.
  const current = existing.find(({ tokenHash, expiresAtMs }) => tokenHash === hash && expiresAtMs === undefined);
  const rotation = String(resource.spec.rotation.counter);
  if (current !== undefined && content.rotation === rotation) {
    await secret.write(content, signal);
    return { id: current.id, previousId: content.previousId };
  }
  const previousId = current?.id ?? (await keyInUse({ resource, secret }, existing, content, signal)) ?? '';
  // Without this check, every retry of a rejected write would create another key.
  await secret.checkWritable({ rotation, previousId }, signal);
  const { id, token } = await keys.create(creatorOf(resource), settingsOf(resource, role, undefined), signal);
  await secret.write({ token, rotation, previousId }, signal);
  onIssued(id);
  return { id, previousId };
}

/**
 * Returns the key that gets the overlap although the Secret has no valid token: if a rotation goes into another Secret,
 * or the resource has moved to a cluster that lacks its key. Deleting or renaming the Secret, or changing its token,
 * withdraws the key.
 */
async function keyInUse(
  { resource: { spec, status }, secret }: Pick<KeySync, 'resource' | 'secret'>,
  existing: readonly ManagedKey[],
  { token }: SecretContent,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { keyID, secretName = secret.name } = status ?? {};
  if (secretName === secret.name) return token !== '' && existing.every(({ id }) => id !== keyID) ? keyID : undefined;
  const rotation = await secret.rotationIn(secretName, signal);
  return rotation === undefined || rotation === String(spec.rotation.counter) ? undefined : keyID;
}

/**
 * Limits a replaced key to the overlap, and revokes it once that has passed. Any other key without an expiry time was
 * never stored, or has returned with a restored backup, and is revoked immediately.
 */
async function retire(
  { keys, resource, role, nowMs }: CopySync,
  { id, expiresAtMs }: ManagedKey,
  previousId: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const overlapEndMs = nowMs + (durationMs(resource.spec.rotation.overlap) ?? 0);
  const endMs = Math.min(overlapEndMs, expiresAtMs ?? (id === previousId ? overlapEndMs : nowMs));
  if (endMs <= nowMs) await keys.revoke(id, signal);
  else if (endMs !== expiresAtMs) await keys.update(id, settingsOf(resource, role, endMs), signal);
}

function settingsOf({ spec }: ShortLinkAPIKey, role: string, expiresAtMs: number | undefined): KeySettings {
  return { role, requestsPerMinute: spec.requestsPerMinute, expiresAtMs };
}

function conflict(name: string, owner: 'earlier' | 'foreign'): KeyOutcome {
  const message =
    owner === 'earlier'
      ? `the Secret ${name} belongs to an earlier resource with the same name; waiting for Kubernetes to delete it`
      : `the Secret ${name} exists and does not belong to this resource; delete it, or set spec.secretName`;
  return { reason: 'SecretConflict', message };
}
