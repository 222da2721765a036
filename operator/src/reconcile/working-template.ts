// SPDX-License-Identifier: Apache-2.0
// Records the input of the last pod template that was rolled out completely. The status holds it, because the
// StatefulSet is recreated when the storage changes, and write access to a ConfigMap must not allow creating pods.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { replicasOf } from '../crd/replicas.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { ClusterInput, Facts, TemplateInput } from '../desired/cluster-input.ts';
import { podHash } from '../desired/pod-hash.ts';
import { hasLeft } from '../plan/nodes-of-pods.ts';
import type { Observed } from '../plan/observed.ts';
import { needsPreviousTemplate } from '../plan/previous-template.ts';

type Found = Omit<Observed, 'outdatedObjects' | 'strayObjects'>;

interface TemplateRecord {
  readonly template: TemplateInput;
  /** The highest feature level with which its nodes are known to start. */
  readonly maxLevel: number;
}

export interface WorkingTemplate extends Pick<Facts, 'previous' | 'usesPrevious'> {
  /** The next value of `status.workingTemplate`. */
  readonly record: string | undefined;
  /** Whether all members have the desired template. */
  readonly isRolledOut?: boolean;
}

export function workingTemplate(
  { spec, status }: ShortLinkCluster,
  input: ClusterInput,
  found: Found,
): WorkingTemplate {
  const { pod } = input;
  const wanted = podHash(pod);
  // The pod of a removed node is neither updated nor ready.
  const leaving = { name: input.name, replicas: replicasOf({ spec, status }), drainedPods: spec.drainedNodes };
  const members = found.pods.filter(({ ordinal }) => !hasLeft(found, leaving, ordinal));
  const missingPods = (found.statefulSet?.replicas ?? 0) - found.pods.length;
  const isRolledOut =
    missingPods === 0 &&
    members.every(({ templateHash }) => templateHash === wanted) &&
    members.filter(({ isReady }) => isReady).length > members.length / 2;
  const stored = parseRecord(status?.workingTemplate);
  if (isRolledOut && found.clusterState !== undefined) {
    const maxLevel = found.clusterState.level?.possible ?? 1;
    const working: TemplateRecord = { template: { pod }, maxLevel };
    return { record: canonicalJson(working), isRolledOut };
  }
  // The status is one reconciliation behind the nodes.
  const level = (found.clusterState?.level ?? status?.level)?.current ?? 1;
  if (stored === undefined || level > stored.maxLevel) return { record: undefined };
  const record = status?.workingTemplate;
  const previous = podHash(stored.template.pod);
  if (previous === wanted) return { record };
  const usesPrevious = needsPreviousTemplate({ ...found, pods: members, missingPods }, { previous, wanted });
  return { record, previous: stored.template, usesPrevious };
}

function parseRecord(text: string | undefined): TemplateRecord | undefined {
  try {
    return text === undefined ? undefined : (JSON.parse(text) as TemplateRecord);
  } catch {
    // The record was clipped to the maximum length of its field.
    return undefined;
  }
}
