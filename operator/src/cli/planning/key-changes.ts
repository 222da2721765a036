// SPDX-License-Identifier: Apache-2.0
// Describes what a new spec does to API keys. The controller of ShortLinkAPIKeys does that, so it is not in the plan.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { allowedRoles } from '../../reconcile/keys/key-access.ts';

export function keyChanges(before: ShortLinkCluster, after: ShortLinkCluster): readonly string[] {
  return (before.spec.keyResources?.namespaces ?? []).flatMap(({ name, roles }) => {
    const kept = allowedRoles(after, name);
    if (kept.length === 0) return [`revokes the API keys of the namespace ${name}`];
    const withdrawn = roles.filter((role) => !kept.includes(role));
    return withdrawn.map((role) => `withdraws the role ${role} from the API keys of the namespace ${name}`);
  });
}
