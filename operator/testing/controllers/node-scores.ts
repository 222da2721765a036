// SPDX-License-Identifier: Apache-2.0
// Uses the Kubernetes scheduler's soft rules to score the nodes on which a pod fits.
import { hostnameLabel, zoneLabel } from '../kinds/infrastructure.ts';
import type { NodeObject } from '../kinds/infrastructure.ts';
import type { Pod } from '../kinds/workloads.ts';
import { matchesSelector } from '../server/label-selector.ts';
import type { LabelSelector } from '../server/label-selector.ts';

/**
 * A pod and its node. For a pod that is not bound yet, `nodeName` is the node that was selected for the pod's volume.
 */
export interface Placed {
  readonly pod: Pod;
  readonly nodeName: string | undefined;
}

interface ScoringContext {
  readonly nodes: readonly NodeObject[];
  readonly placed: readonly Placed[];
}

const maxScore = 100;

/**
 * Returns a function that scores nodes; higher is better. As in Kubernetes, topology spread and anti-affinity have
 * equal weight. Unlike in Kubernetes, free resources are ignored.
 */
export function nodeScores(pod: Pod, context: ScoringContext): (node: NodeObject) => number {
  const spread = spreadScores(pod, context);
  const apart = antiAffinityScores(pod, context);
  return (node) => spread(node) + apart(node);
}

/**
 * Scores nodes by the pod's soft topology spread constraints. A pod that declares no constraints is spread by zone and
 * host.
 *
 * A node scores 0 if it lacks a topology label that a declared soft constraint uses (initPreScoreState in
 * pkg/scheduler/framework/plugins/podtopologyspread/scoring.go of Kubernetes).
 */
function spreadScores(pod: Pod, { nodes, placed }: ScoringContext): (node: NodeObject) => number {
  const own = pod.spec.topologySpreadConstraints ?? [];
  const soft = own.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'ScheduleAnyway');
  const usual = [zoneLabel, hostnameLabel].map((topologyKey) => ({ topologyKey, labelSelector: undefined }));
  const constraints = own.length > 0 ? soft : usual;
  const isIgnored = (node: NodeObject): boolean =>
    own.length > 0 && constraints.some(({ topologyKey }) => node.metadata.labels?.[topologyKey] === undefined);
  const counts = constraints.map(({ topologyKey, labelSelector }) => {
    const similar = placed.filter((one) => isSimilar(pod, one.pod, labelSelector));
    return countsIn(topologyKey, nodes, similar);
  });
  const costOf = (node: NodeObject): number => counts.reduce((sum, count) => sum + count(node), 0);
  const costs = nodes.filter((node) => !isIgnored(node)).map(costOf);
  const [least, most] = [Math.min(...costs), Math.max(...costs)];
  return (node) => {
    if (isIgnored(node)) return 0;
    return most === 0 ? maxScore : (maxScore * (most + least - costOf(node))) / most;
  };
}

/**
 * Scores nodes by the pod's preferred anti-affinity. A node without the topology label counts as having no matching
 * pods.
 */
function antiAffinityScores(pod: Pod, { nodes, placed }: ScoringContext): (node: NodeObject) => number {
  const terms = pod.spec.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const counts = terms.map(({ weight, podAffinityTerm: { topologyKey, labelSelector } }) => {
    const similar = placed.filter((one) => isSimilar(pod, one.pod, labelSelector));
    const count = countsIn(topologyKey, nodes, similar);
    return (node: NodeObject): number => weight * count(node);
  });
  const costOf = (node: NodeObject): number => counts.reduce((sum, count) => sum + count(node), 0);
  const costs = nodes.map(costOf);
  const [least, most] = [Math.min(...costs), Math.max(...costs)];
  return (node) => (most === least ? 0 : (maxScore * (most - costOf(node))) / (most - least));
}

function isSimilar(pod: Pod, other: Pod, selector: LabelSelector | undefined): boolean {
  if (selector !== undefined) return matchesSelector(other.metadata.labels, selector);
  return other.metadata.ownerReferences?.[0]?.uid === pod.metadata.ownerReferences?.[0]?.uid;
}

/** Returns a function that counts the placed pods in a node's topology domain (its zone or host). */
function countsIn(
  topologyKey: string,
  nodes: readonly NodeObject[],
  placed: readonly Placed[],
): (node: NodeObject) => number {
  const valueOf = (node: NodeObject | undefined): string | undefined => node?.metadata.labels?.[topologyKey];
  const values = placed.map(({ nodeName }) => valueOf(nodes.find(({ metadata }) => metadata.name === nodeName)));
  return (node) => values.filter((value) => value !== undefined && value === valueOf(node)).length;
}
