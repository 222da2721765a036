// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { userPrefix } from '@shortlink/client/user-ids.gen.ts';

interface MergePreview {
  readonly user: Pick<Api.User, 'id'>;
  readonly holdings?: Pick<Api.Holdings, 'domains'> | undefined;
  readonly warnings?: readonly string[] | undefined;
}

/**
 * Returns the warnings of a merge without IDs. Both people often have the same name, so each is identified by its
 * position in the dialog. If a managed domain is affected, the IDs stay, because one must be copied to Kubernetes.
 */
export function mergeWarnings(
  { user, holdings, warnings = [] }: MergePreview,
  domains: readonly Pick<Api.Domain, 'name' | 'managed'>[],
): readonly string[] {
  if (domains.some(({ name, managed }) => managed && holdings?.domains.includes(name))) return warnings;
  return warnings.map((warning) =>
    warning
      .replaceAll(`${userPrefix}${user.id}`, 'the first person')
      .replaceAll(/user:[\da-f]{24}/g, 'the other person')
      .replaceAll(/ \([\da-f]{16}\)/g, ''),
  );
}
