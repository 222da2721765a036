// SPDX-License-Identifier: Apache-2.0
import { KubeError } from '../src/ports/kube-api.ts';
import type { KubeApi, KubeObject, Resource } from '../src/ports/kube-api.ts';
import type { Permission, PermissionVerb } from '../src/rbac/permissions.ts';
import { pods } from './kinds/workloads.ts';

/** A request in RBAC terms. */
interface AccessRequest {
  readonly verb: PermissionVerb;
  readonly resource: Pick<Resource, 'apiVersion' | 'plural'>;
  readonly subresource?: Permission['subresource'] | 'eviction' | undefined;
}

/** Formats a request as `patch poddisruptionbudgets.policy` or `patch shortlinkclusters/status.shortlink.dev`. */
export function describeAccess({ verb, resource, subresource }: AccessRequest): string {
  const [group = ''] = resource.apiVersion.includes('/') ? resource.apiVersion.split('/') : [];
  const part = subresource === undefined ? '' : `/${subresource}`;
  return `${verb} ${resource.plural}${part}${group === '' ? '' : `.${group}`}`;
}

/** Returns all requests that the permissions allow, formatted by `describeAccess`. */
export function allowedBy(permissions: readonly Permission[]): ReadonlySet<string> {
  const each = permissions.flatMap(({ verbs, resource, subresource }) =>
    verbs.map((verb) => describeAccess({ verb, resource, subresource })),
  );
  return new Set(each);
}

export interface Account {
  readonly permissions: readonly Permission[];
  /** Collects all requests, formatted by `describeAccess`. */
  readonly requested: Set<string>;
  /** An API without restrictions. */
  readonly all: KubeApi;
}

/**
 * Wraps the API so that it rejects any request that `permissions` does not allow, as RBAC would. An apply needs
 * `patch`, plus `create` if it creates the object. To create an object with `blockOwnerDeletion`, the client needs
 * `update` on the owner's finalizers (OwnerReferencesPermissionEnforcement).
 */
export function authorized(api: KubeApi, { permissions, requested, all }: Account): KubeApi {
  const allowed = allowedBy(permissions);
  const check = (
    verb: PermissionVerb,
    resource: AccessRequest['resource'],
    subresource?: AccessRequest['subresource'],
  ): void => {
    const text = describeAccess({ verb, resource, subresource });
    requested.add(text);
    if (allowed.has(text)) return;
    throw new KubeError(`forbidden: the operator cannot ${text}`, { status: 403, reason: 'Forbidden' });
  };
  const checkNew = (resource: Resource, { metadata }: KubeObject): void => {
    check('create', resource);
    for (const { apiVersion, kind, blockOwnerDeletion } of metadata.ownerReferences ?? []) {
      const plural = `${kind.toLowerCase()}s`;
      if (blockOwnerDeletion === true) check('update', { apiVersion, plural }, 'finalizers');
    }
  };
  return {
    get: async (resource, key, signal) => {
      check('get', resource);
      return api.get(resource, key, signal);
    },
    list: async (resource, options, signal) => {
      check('list', resource);
      return api.list(resource, options, signal);
    },
    watch: (resource, options, signal) => {
      check('watch', resource);
      return api.watch(resource, options, signal);
    },
    create: async (resource, object, signal) => {
      checkNew(resource, object);
      return api.create(resource, object, signal);
    },
    replace: async (resource, object, signal) => {
      check('update', resource);
      return api.replace(resource, object, signal);
    },
    apply: async (resource, object, options, signal) => {
      check('patch', resource, options.subresource);
      const { namespace, name } = object.metadata;
      const before = await all.get(resource, { namespace, name }, signal);
      if (before === undefined && options.subresource === undefined) checkNew(resource, object);
      return api.apply(resource, object, options, signal);
    },
    patchMetadata: async (resource, key, patch, signal) => {
      check('patch', resource);
      return api.patchMetadata(resource, key, patch, signal);
    },
    delete: async (resource, key, options, signal) => {
      check('delete', resource);
      return api.delete(resource, key, options, signal);
    },
    evict: async (pod, options, signal) => {
      check('create', pods, 'eviction');
      return api.evict(pod, options, signal);
    },
  };
}
