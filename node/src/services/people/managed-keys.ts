// SPDX-License-Identifier: Apache-2.0
// The API keys that the Kubernetes operator manages. Each records the region of its operator, because an operator revokes
// the managed keys for which it has no resource, and sees only the resources of its own Kubernetes cluster.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { mayNamePerson } from '@shortlink/common/people/owner-names.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import { regionOf } from '../../core/cluster/regions.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { readMap } from '../shared/call-admin.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKeys } from './api-keys.ts';

export interface ManagedKeySettings {
  readonly role: string;
  readonly requestsPerMinute: number | undefined;
  readonly expiresAtMs: number | undefined;
}

interface Owner {
  /** Empty for the first region. */
  readonly region: string;
  readonly creatorId: string;
}

const managedRoles: readonly Role[] = roles.filter((role) => role !== 'admin');

/** All methods throw ServiceError. */
export class ManagedKeys {
  readonly #dependencies: ServiceDependencies;
  readonly #apiKeys: ApiKeys;

  constructor(dependencies: ServiceDependencies, apiKeys: ApiKeys) {
    this.#dependencies = dependencies;
    this.#apiKeys = apiKeys;
  }

  /** Lists the keys that are not revoked. If `creatorId` is empty, lists those of all creators. */
  async list({ region, creatorId }: Owner, options: CallOptions): Promise<readonly ApiKey[]> {
    const keys = (await this.#apiKeys.listAll(options, creatorId || undefined)).filter(
      (key) => key.managedRegion !== undefined && isUnrevoked(key) && (creatorId === '' || key.creatorId === creatorId),
    );
    const own = keys.filter(({ managedRegion }) => managedRegion === region);
    if (region !== '' || own.length === keys.length) return own;
    // A region that has left, or that a restored cluster lacks, has no operator that could revoke its keys.
    // An operator calls only its own nodes, so this node is in the first region, which need not be the first home.
    const { shards, region: ownRegion } = this.#dependencies;
    const map = await readMap(shards, options);
    const first = regionOf(map, { region: ownRegion });
    const others = new Set(map.nodes.flatMap((node) => node.region ?? []).filter((name) => name !== first));
    return keys.filter(({ managedRegion = '' }) => !others.has(managedRegion));
  }

  async create(
    { region, creatorId }: Owner,
    settings: ManagedKeySettings,
    options: WriteOptions,
  ): ReturnType<ApiKeys['create']> {
    if (mayNamePerson(creatorId))
      throw new ServiceError('invalid', 'a managed key cannot act as a person', { field: 'creator_id' });
    const request = { ...checked(settings), name: creatorId, creatorId, managedRegion: region };
    return this.#apiKeys.create(request, options);
  }

  async update(id: string, settings: ManagedKeySettings, options: WriteOptions): Promise<ApiKey> {
    const { role, requestsPerMinute = null, expiresAtMs = null } = checked(settings);
    await this.#requireManaged(id, options);
    return this.#apiKeys.update(id, { role, requestsPerMinute, expiresAtMs }, options);
  }

  async revoke(id: string, options: WriteOptions): Promise<ApiKey> {
    await this.#requireManaged(id, options);
    return this.#apiKeys.revoke(id, options);
  }

  async #requireManaged(id: string, options: CallOptions): Promise<void> {
    const { managedRegion } = await this.#apiKeys.get(id, linearizable(options));
    if (managedRegion === undefined) throw new ServiceError('notFound', `API key ${id} is not a managed key`);
  }
}

function checked(settings: ManagedKeySettings): ManagedKeySettings & { readonly role: Role } {
  const role = managedRoles.find((one) => one === settings.role);
  if (role === undefined)
    throw new ServiceError('invalid', `role must be one of ${managedRoles.join(', ')}`, { field: 'role' });
  const { requestsPerMinute = 1 } = settings;
  if (requestsPerMinute < 1 || requestsPerMinute > limits.requestsPerMinuteMax)
    throw new ServiceError('invalid', `the rate limit must be between 1 and ${limits.requestsPerMinuteMax}`, {
      field: 'requests_per_minute',
    });
  return { ...settings, role };
}
