// SPDX-License-Identifier: Apache-2.0
// Makes one link match its ShortLink resource. The resource owns the link if the link's creator is
// `k8s:NAMESPACE/NAME`, and never changes any other link. Every write is conditional on the revision that was read, so
// it cannot affect a link that has been transferred in the meantime.
import { joinCode } from '@shortlink/common/links/domains.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ShortLink } from '../../crd/shortlink.gen.ts';
import { nodeContainer, podName } from '../../desired/names.ts';
import { paths } from '../../desired/pod-volumes.ts';
import { LinkRejectedError } from '../../ports/link-api.ts';
import type { LinkApi, StoredLink } from '../../ports/link-api.ts';
import { changedFields, desiredFields } from './link-fields.ts';
import type { LinkOutcome } from './link-status.ts';

export interface Sync {
  readonly links: LinkApi;
  readonly resource: ShortLink;
  readonly cluster: ShortLinkCluster;
  /** Returns the resource of this cluster with the key `NAMESPACE/NAME`, if it exists. */
  readonly findResource: (key: string) => ShortLink | undefined;
  /** Called once the resource owns the link, or before it creates the link. */
  readonly onOwned: () => Promise<void>;
  /** Called after fields of an existing link have been changed. */
  readonly onChanged: (fields: readonly string[]) => void;
}

const creatorPrefix = 'k8s:';

/** @throws ClusterError, or LinkRejectedError if the link changed concurrently */
export async function syncLink(sync: Sync, signal: AbortSignal): Promise<LinkOutcome> {
  const { links, resource } = sync;
  const fields = desiredFields(resource.spec);
  let link = await links.get(codeOf(resource), signal);
  // If the cluster reuses codes, a create replaces an expired link. Otherwise, `createLink` returns that link.
  if (link?.isExpired === true) link = undefined;
  if (link !== undefined && link.creatorId !== creatorOf(resource)) return conflict(sync, link);
  const isNew = link === undefined;
  try {
    if (link === undefined) {
      const created = await createLink(sync, signal);
      if ('reason' in created) return created;
      link = created;
    }
    await sync.onOwned();
    const { code, shortUrl } = link;
    if (link.blocked) return { reason: 'Blocked', message: 'an administrator has blocked the link', code, shortUrl };
    const changes = changedFields(fields, link);
    const names = Object.keys(changes);
    if (names.length > 0 || link.isPending) await links.update(link, changes, signal);
    if (names.length > 0 && (!isNew || link.isExpired)) sync.onChanged(names);
    if (link.isExpired) return codeGone(sync, 'the link has expired');
    // A change may have corrected the link. Otherwise, the next reconciliation reports the ban.
    if (link.banned && names.length === 0)
      return { reason: 'Blocked', message: 'its owner or a destination is banned or on the blocklist', code, shortUrl };
    return { reason: 'Synced', message: `the link is ${fields.disabled ? 'disabled' : 'up to date'}`, code, shortUrl };
  } catch (error) {
    if (!(error instanceof LinkRejectedError) || isRace(error)) throw error;
    const { code, shortUrl } = link ?? {};
    return { reason: error.kind === 'linkBlocked' ? 'Blocked' : 'Invalid', message: error.message, code, shortUrl };
  }
}

/**
 * Applies the deletion policy `Disable` or `Delete`. Returns whether it changed the link.
 * @throws like `syncLink`
 */
export async function releaseLink(links: LinkApi, resource: ShortLink, signal: AbortSignal): Promise<boolean> {
  const link = await links.get(codeOf(resource), signal);
  if (link?.creatorId !== creatorOf(resource) || link.blocked) return false;
  if (resource.spec.deletionPolicy === 'Delete') await links.delete(link, signal);
  else if (link.disabled) return false;
  else await links.update(link, { disabled: true }, signal);
  return true;
}

/** Whether a write failed because the link changed after it was read. */
export function isRace({ kind }: LinkRejectedError): boolean {
  return kind === 'preconditionFailed' || kind === 'gone' || kind === 'notFound';
}

async function createLink(sync: Sync, signal: AbortSignal): Promise<StoredLink | LinkOutcome> {
  const { links, resource, onOwned } = sync;
  const code = codeOf(resource);
  await onOwned();
  try {
    // The update that follows sets the external ID, because a create would return any other link that has it.
    const { externalId: _, ...fields } = desiredFields(resource.spec);
    return await links.create(code, creatorOf(resource), fields, signal);
  } catch (error) {
    if (!(error instanceof LinkRejectedError)) throw error;
    if (error.kind === 'forbidden') return { reason: 'Conflict', message: error.message };
    if (error.kind !== 'conflict') throw error;
  }
  const link = (await links.get(code, signal)) ?? (await links.recover(code, creatorOf(resource), signal));
  if (link !== undefined) return link.creatorId === creatorOf(resource) ? link : conflict(sync, link);
  return codeGone(sync, 'the code belonged to a deleted or expired link');
}

function codeGone({ cluster, resource }: Sync, cause: string): LinkOutcome {
  const command = commandInPod(cluster, 'link', 'restore', codeOf(resource));
  return { reason: 'CodeGone', message: `${cause}; use another code, or restore the link: ${command}` };
}

/** Suggests a transfer only if no other resource manages the link. Names in other namespaces are not disclosed. */
function conflict({ resource, cluster, findResource }: Sync, { code, creatorId }: StoredLink): LinkOutcome {
  const owner = creatorId.startsWith(creatorPrefix) ? findResource(creatorId.slice(creatorPrefix.length)) : undefined;
  if (owner?.spec.code === resource.spec.code && hostNameOf(owner.spec.domain) === hostNameOf(resource.spec.domain)) {
    const { namespace, name } = owner.metadata;
    const other =
      namespace === resource.metadata.namespace ? `the ShortLink ${name}` : 'a ShortLink in another namespace';
    return { reason: 'Conflict', message: `the link is managed by ${other}; use another code` };
  }
  const command = commandInPod(cluster, 'link', 'transfer', code, '--to', creatorOf(resource));
  return { reason: 'Conflict', message: `the link belongs to another owner; to adopt it, run: ${command}` };
}

/** Returns a command line that runs the CLI in the cluster's first pod, with the admin token. */
function commandInPod({ metadata: { namespace, name } }: ShortLinkCluster, ...args: readonly string[]): string {
  const script = `SHORTLINK_TOKEN=$(cat ${paths.tokens}/token) shortlink ${args.map(shellWord).join(' ')}`;
  return `kubectl -n ${namespace} exec ${podName(name, 0)} -c ${nodeContainer} -- sh -c ${shellWord(script)}`;
}

function codeOf({ spec }: ShortLink): string {
  return joinCode(spec.code, spec.domain);
}

function creatorOf({ metadata }: ShortLink): string {
  return `${creatorPrefix}${metadata.namespace}/${metadata.name}`;
}
