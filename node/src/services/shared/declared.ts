// SPDX-License-Identifier: Apache-2.0
// Rejects the edits that the Kubernetes operator would revert, and names what to change instead. Nothing is rejected
// unless an operator runs this node, so data that is restored elsewhere stays editable. Blocking, deleting, revoking and
// transferring are never rejected, because the operator does not undo them.
import { declaredLinkFields } from '@shortlink/common/admin/managed-resources.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { regionOf } from '../../core/cluster/regions.ts';
import type { Link } from '../../core/links/rows/link.ts';
import { readMap } from './call-admin.ts';
import type { Caller, ServiceDependencies, WriteOptions } from './dependencies.ts';

export type Declarations = Pick<ServiceDependencies, 'declared'>;

const resourceCreator = /^k8s:([a-z\d-]+)\/([a-z\d.-]+)$/;

/** Whether a write competes with the operator. Internal writes have no caller. */
export function isBesideOperator({ declared }: Declarations, actor: Caller | undefined): boolean {
  return declared !== undefined && actor !== undefined && actor.isOperator !== true;
}

export function revertedEdit(subject: string, remedy: string): ServiceError {
  return new ServiceError('conflict', `Kubernetes manages ${subject}, and would revert this change; ${remedy}`);
}

/** @throws ServiceError conflict if the ShortLinkCluster has this field */
export function checkUndeclared(
  declarations: Declarations,
  field: 'caches' | 'regions',
  actor: Caller | undefined,
): void {
  if (isBesideOperator(declarations, actor) && declarations.declared?.().includes(field) === true)
    throw revertedEdit(`the ${field}`, `change spec.${field} in the ShortLinkCluster`);
}

/** The operator decides which live nodes of its region are members. @throws ServiceError conflict */
export async function checkUndeclaredNode(
  dependencies: Pick<ServiceDependencies, 'declared' | 'shards' | 'region'>,
  nodeId: NodeId,
  options: WriteOptions,
): Promise<void> {
  if (!isBesideOperator(dependencies, options.actor)) return;
  const { shards, region } = dependencies;
  const map = await readMap(shards, options);
  const node = map.nodes.find(({ id }) => id === nodeId);
  if (node === undefined || regionOf(map, node) !== regionOf(map, { region })) return;
  const ring = await shards.admin({ type: 'ring' }, options);
  if (ring.type === 'ring' && ring.report.nodes.some(({ id, state }) => id === nodeId && state === 'ALIVE'))
    throw revertedEdit(`the node ${node.name}`, 'change spec.replicas or spec.drainedNodes in the ShortLinkCluster');
}

/** @throws ServiceError conflict if a field changes that a ShortLink resource declares */
export function checkUndeclaredFields(
  declarations: Declarations,
  { before, after }: Readonly<Record<'before' | 'after', Link>>,
  actor: Caller | undefined,
): void {
  const [, namespace, name] = resourceCreator.exec(after.creatorId) ?? [];
  if (name === undefined || !isBesideOperator(declarations, actor)) return;
  const fields = declaredLinkFields.filter(
    (field) => canonicalJson(before[field] ?? null) !== canonicalJson(after[field] ?? null),
  );
  if (fields.length === 0) return;
  const code = shellWord(after.code);
  const block =
    after.disabled && !before.disabled ? `, or stop the link at once with: shortlink link block ${code}` : '';
  throw revertedEdit(
    `the link "${after.code}"`,
    `change ${fields.join(', ')} in the ShortLink ${name} in the namespace ${namespace}${block}; ` +
      `if that resource no longer exists, first run: shortlink link transfer ${code} --to OWNER`,
  );
}
