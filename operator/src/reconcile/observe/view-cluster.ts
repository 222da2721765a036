// SPDX-License-Identifier: Apache-2.0
import type { ClusterState } from '../../plan/observed.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import type { PodObject } from '../kube/kube-views.ts';
import { askNodes } from './ask-nodes.ts';
import type { NodeResponses } from './ask-nodes.ts';
import { mergeReports } from './merge-reports.ts';

/** The answers of the nodes of one cluster, and what follows from them. */
export interface ClusterView extends NodeResponses {
  /** Undefined while no node that answers reaches the leader of the meta group. */
  readonly state: ClusterState | undefined;
  /** Address of a node that reaches the leader of the meta group, so that it can pass orders on. */
  readonly address: string | undefined;
}

/** The view when no node was asked. */
export const emptyView: ClusterView = { answers: [], rejectingPods: [], state: undefined, address: undefined };

/**
 * Asks the nodes of all running pods for the state of their cluster. An older cluster map than the newest one seen
 * before is not believed: `mapEpochs` has their epochs by cluster id.
 */
export async function viewCluster(
  clusterApi: ClusterApi,
  pods: readonly PodObject[],
  mapEpochs: ReadonlyMap<string, number>,
  signal: AbortSignal,
): Promise<ClusterView> {
  const { answers, rejectingPods } = await askNodes(clusterApi, pods, signal);
  const reports = answers.map(({ report }) => report);
  const state = mergeReports(reports, mapEpochs);
  const own = answers.filter(({ report }) => state === undefined || report.map?.clusterId === state.clusterId);
  return {
    answers,
    state,
    address: own.find(({ report }) => report.ring !== undefined)?.address,
    rejectingPods,
  };
}
