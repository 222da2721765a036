// SPDX-License-Identifier: Apache-2.0
// Marks the links that a Kubernetes ShortLink resource manages.
import type { VNode } from 'preact';
import { Notice } from '../ui/states.tsx';

const resourceCreator = /^k8s:([a-z\d-]+)\/([a-z\d.-]+)$/;

interface ManagedProps {
  readonly creatorId: string | undefined;
}

export function ManagedBadge({ creatorId = '' }: ManagedProps): VNode | null {
  return resourceCreator.test(creatorId) ? <KubernetesBadge /> : null;
}

export function KubernetesBadge(): VNode {
  return (
    <span class="badge outlined" title="Managed by Kubernetes. Change its resource instead.">
      Managed
    </span>
  );
}

export function ManagedNotice({ creatorId = '' }: ManagedProps): VNode | null {
  const [, namespace, name] = resourceCreator.exec(creatorId) ?? [];
  if (name === undefined) return null;
  return (
    <Notice tone="warn">
      This link is managed by the Kubernetes ShortLink <code>{name}</code> in the namespace <code>{namespace}</code>.
      Change its destination, description and rules in that resource.
    </Notice>
  );
}
