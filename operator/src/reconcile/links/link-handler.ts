// SPDX-License-Identifier: Apache-2.0
// Handles ShortLink resources. It checks that the cluster admits the namespace, syncs the link through a ready node, and
// applies the deletion policy.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ShortLink } from '../../crd/shortlink.gen.ts';
import { LinkRejectedError } from '../../ports/link-api.ts';
import type { LinkApi } from '../../ports/link-api.ts';
import { keyText, parseKeyText } from '../../ports/resource-key.ts';
import { shortLinks } from '../kube/watched.ts';
import { ReadyNodes } from '../resources/ready-nodes.ts';
import { clusterKeyOf, clusterText, unavailable } from '../resources/resource-kind.ts';
import type { ResourceHandler, ResourceKind, Subject } from '../resources/resource-kind.ts';
import type { ReconcilerParts } from '../resources/resource-reconciler.ts';
import { changeEvent, releaseEvent } from './link-events.ts';
import { recheckMs, shortUrlOf } from './link-status.ts';
import type { LinkOutcome } from './link-status.ts';
import { isRace, releaseLink, syncLink } from './sync-link.ts';

const maxRaces = 3;

export const linkKind: ResourceKind = {
  name: 'shortlink',
  resource: shortLinks,
  finalizer: 'shortlink.dev/link',
  hasSweep: false,
  clusterInputs: ({ spec, status }) => ({
    namespaces: spec.linkResources?.namespaces,
    publicUrl: spec.links.publicUrl,
    // The nodes report a new public URL only after they have restarted.
    isUpgrading: status?.conditions?.some((one) => one.type === 'Upgrading' && one.status === 'True') === true,
    // The message names the domains, so a link that was applied together with its domain is retried immediately.
    domains: status?.conditions?.find(({ type }) => type === 'DomainsSynced')?.message,
  }),
};

type LinkApiOf = (cluster: ShortLinkCluster, address: string) => LinkApi;

export class LinkHandler implements ResourceHandler<ShortLink, LinkOutcome> {
  readonly #parts: ReconcilerParts;
  readonly #linkApiOf: LinkApiOf;
  readonly #nodes: ReadyNodes;

  constructor(parts: ReconcilerParts, linkApiOf: LinkApiOf) {
    this.#parts = parts;
    this.#linkApiOf = linkApiOf;
    this.#nodes = new ReadyNodes(parts.caches, parts.logger);
  }

  async sync({ resource, cluster, setFinalizer }: Subject<ShortLink>, signal: AbortSignal): Promise<LinkOutcome> {
    if (!admits(cluster, resource)) {
      const message = `${clusterText(cluster)} does not list the namespace ${resource.metadata.namespace} in spec.linkResources.namespaces`;
      return { reason: 'NamespaceNotAllowed', message };
    }
    if (cluster.status?.clusterID === undefined) return unavailable(`${clusterText(cluster)} has not formed yet`);
    const { caches, publishEvent } = this.#parts;
    const findResource = (key: string): ShortLink | undefined => {
      const other = caches.get(shortLinks, parseKeyText(key)) as ShortLink | undefined;
      return other && keyText(clusterKeyOf(other)) === keyText(clusterKeyOf(resource)) ? other : undefined;
    };
    const onOwned = async (): Promise<void> => setFinalizer(resource.spec.deletionPolicy !== 'Retain');
    const onChanged = (fields: readonly string[]): void => publishEvent(changeEvent(resource, fields));
    const sync = { resource, cluster, findResource, onOwned, onChanged };
    const outcome = await this.#onNode(cluster, async (links) => syncLink({ ...sync, links }, signal));
    return outcome.code === undefined
      ? outcome
      : { ...outcome, shortUrl: shortUrlOf(cluster, outcome.code, outcome.shortUrl) };
  }

  async finalize({ resource, cluster }: Subject<ShortLink>, signal: AbortSignal): Promise<LinkOutcome | undefined> {
    if (!admits(cluster, resource) || resource.spec.deletionPolicy === 'Retain') return undefined;
    const outcome = await this.#onNode(cluster, async (links) => releaseLink(links, resource, signal));
    if (outcome === true) this.#parts.publishEvent(releaseEvent(resource));
    if (typeof outcome === 'boolean') return undefined;
    const message = `${outcome.message}; to delete the resource without changing the link, set spec.deletionPolicy to Retain`;
    return { ...outcome, message };
  }

  statusFields({ status }: ShortLink, outcome: LinkOutcome): object {
    // An outage does not change who owns the link.
    const shortUrl = outcome.reason === 'ClusterUnavailable' ? status?.shortUrl : outcome.shortUrl;
    return shortUrl === undefined ? {} : { shortUrl };
  }

  recheckMs({ reason }: LinkOutcome): number {
    return recheckMs[reason];
  }

  /** Runs `work` on a ready node, and repeats it if the link changed between a read and a write. */
  async #onNode<T>(cluster: ShortLinkCluster, work: (links: LinkApi) => Promise<T>): Promise<T | LinkOutcome> {
    return this.#nodes.run(cluster, async (address): Promise<T | LinkOutcome> => {
      for (let attempt = 1; ; attempt++) {
        try {
          return await work(this.#linkApiOf(cluster, address));
        } catch (error) {
          if (!(error instanceof LinkRejectedError)) throw error;
          if (!isRace(error)) return { reason: 'Invalid', message: error.message };
          if (attempt >= maxRaces) throw error;
        }
      }
    });
  }
}

function admits({ metadata, spec }: ShortLinkCluster, resource: ShortLink): boolean {
  const allowed = [metadata.namespace, ...(spec.linkResources?.namespaces ?? [])];
  return allowed.includes('*') || allowed.includes(resource.metadata.namespace);
}
