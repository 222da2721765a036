// SPDX-License-Identifier: Apache-2.0
import type { ClusterState } from '../../plan/observed.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import type { PodObject } from '../kube/kube-views.ts';
import { askNodes } from './ask-nodes.ts';
import type { Answer } from './ask-nodes.ts';
import { mergeReports } from './merge-reports.ts';

/** The answers of the nodes of one cluster, and what follows from them. */
export interface ClusterView {
  readonly answers: readonly Answer[];
  /** Undefined while no node that answers reaches the leader of the meta group. */
  readonly state: ClusterState | undefined;
  /** Address of a node that reaches the leader of the meta group, so that it can pass orders on. */
  readonly address: string | undefined;
  /** What nodes report to be waiting for, by the names of their pods. */
  readonly waits: ReadonlyMap<string, string>;
}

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
  const answers = await askNodes(clusterApi, pods, signal);
  const reports = answers.map(({ report }) => report);
  const waiting = answers.filter(({ report }) => report.waitingFor !== '');
  const state = mergeReports(reports, mapEpochs);
  const own = answers.filter(({ report }) => state === undefined || report.map?.clusterId === state.clusterId);
  return {
    answers,
    state,
    address: own.find(({ report }) => report.ring !== undefined)?.address,
    waits: new Map(waiting.map(({ pod, report }) => [pod, report.waitingFor])),
  };
}
