// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls with which the Kubernetes operator manages API keys and domains.
import { create } from '@bufbuild/protobuf';
import {
  CreateKeyResponseSchema,
  KeySchema,
  ListKeysResponseSchema,
  ManagedService,
  RevokeKeyResponseSchema,
  SyncDomainsResponseSchema,
  UpdateKeyResponseSchema,
} from '@shortlink/proto/managed.ts';
import type { Key, KeySettings } from '@shortlink/proto/managed.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { DomainService } from '../../services/links/domains/domains.ts';
import type { ManagedKeys, ManagedKeySettings } from '../../services/people/managed-keys.ts';
import type { Owners } from '../../services/people/owners.ts';
import { authenticationDisabled } from '../auth/authorization.ts';
import { describeDomain, describeKey } from '../shared/describe-change.ts';
import { describedUnary } from './audited-calls.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { millisecondsOf, timestampOf } from './values.ts';

interface Services {
  readonly managedKeys: ManagedKeys;
  readonly domains: DomainService;
  readonly owners: Owners;
}

export function managedHandlers(
  context: GrpcContext,
  { managedKeys, domains, owners }: Services,
): RawHandlers<typeof ManagedService> {
  const { method } = ManagedService;
  return {
    listKeys: unary(context, method.listKeys, async (owner, deadlineMs) => {
      const keys = await managedKeys.list(owner, { deadlineMs });
      return create(ListKeysResponseSchema, { keys: keys.map(keyMessage) });
    }),
    createKey: describedUnary(context, method.createKey, async (request, options, describeChange) => {
      // Anyone could otherwise create a key that remains valid after authentication is enabled.
      if (!context.authenticator.isConfigured) throw authenticationDisabled('API keys');
      const { key, token } = await managedKeys.create(request, settingsOf(request.settings), options);
      describeKey(describeChange, key);
      return create(CreateKeyResponseSchema, { id: key.id, token });
    }),
    updateKey: describedUnary(context, method.updateKey, async ({ id, settings }, options, describeChange) => {
      describeKey(describeChange, await managedKeys.update(id, settingsOf(settings), options));
      return create(UpdateKeyResponseSchema);
    }),
    revokeKey: describedUnary(context, method.revokeKey, async ({ id }, options, describeChange) => {
      describeKey(describeChange, await managedKeys.revoke(id, options));
      return create(RevokeKeyResponseSchema);
    }),
    syncDomains: describedUnary(context, method.syncDomains, async (request, options, describeChange) => {
      const creatorWarnings: string[] = [];
      for (const domain of request.domains) {
        const names = await owners.resolveNames(domain.creators, 'import', options);
        domain.creators = names.creatorIds;
        creatorWarnings.push(...names.warnings.map((warning) => `in the creators of ${domain.name}, ${warning}`));
      }
      const { rejected, warnings } = await domains.sync(
        request.domains,
        (domain) => describeDomain(describeChange, domain),
        options,
      );
      return create(SyncDomainsResponseSchema, { rejected: [...rejected], warnings: [...warnings], creatorWarnings });
    }),
  };
}

function settingsOf(settings: KeySettings | undefined): ManagedKeySettings {
  return {
    role: settings?.role ?? '',
    requestsPerMinute: settings?.requestsPerMinute,
    expiresAtMs: millisecondsOf(settings?.expiresAt, 'expires_at'),
  };
}

/** A managed key has one token, because it is created without an idempotency key. */
function keyMessage({ id, creatorId, hashes: [tokenHash = ''], role, requestsPerMinute, expiresAtMs }: ApiKey): Key {
  const settings = {
    role,
    ...(requestsPerMinute === undefined ? {} : { requestsPerMinute }),
    ...(expiresAtMs === undefined ? {} : { expiresAt: timestampOf(expiresAtMs) }),
  };
  return create(KeySchema, { id, creatorId, tokenHash, settings });
}
