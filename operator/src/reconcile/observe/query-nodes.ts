// SPDX-License-Identifier: Apache-2.0
import { nodeContainer, ports, tlsPorts } from '../../desired/names.ts';
import type { NodeReport, ClusterApi } from '../../ports/cluster-api.ts';
import { ClusterError, TokenRejectedError } from '../../ports/cluster-api.ts';
import type { PodObject } from '../kube/kube-views.ts';

export interface NodeResponse {
  readonly pod: string;
  readonly address: string;
  readonly report: NodeReport;
}

export interface NodeResponses {
  readonly responses: readonly NodeResponse[];
  /** The names of the pods that rejected the admin token. */
  readonly rejectingPods: readonly string[];
}

/**
 * Requests a report from the node in every running pod, whether or not it is ready. Nodes that do not respond are
 * omitted.
 */
export async function queryNodes(
  clusterApi: ClusterApi,
  pods: readonly PodObject[],
  signal: AbortSignal,
): Promise<NodeResponses> {
  const rejectingPods: string[] = [];
  const responses = await Promise.all(
    pods.map(async (pod): Promise<NodeResponse[]> => {
      const address = nodeAddress(pod);
      if (address === undefined) return [];
      try {
        return [{ pod: pod.metadata.name, address, report: await clusterApi.report(address, signal) }];
      } catch (error) {
        if (error instanceof TokenRejectedError) rejectingPods.push(pod.metadata.name);
        if (error instanceof ClusterError) return [];
        throw error;
      }
    }),
  );
  return { responses: responses.flat(), rejectingPods };
}

/**
 * Returns the address of the pod's admin service, or undefined if the pod is not running. It uses the TLS port unless
 * the pod has none.
 */
export function nodeAddress(pod: PodObject): string | undefined {
  const { metadata, status } = pod;
  if (status?.podIP === undefined || status.phase !== 'Running' || metadata.deletionTimestamp !== undefined)
    return undefined;
  const host = status.podIP.includes(':') ? `[${status.podIP}]` : status.podIP;
  return `${host}:${hasTlsPorts(pod) ? tlsPorts['tls-grpc'] : ports.grpc}`;
}

function hasTlsPorts({ spec }: PodObject): boolean {
  const container = spec?.containers?.find(({ name }) => name === nodeContainer);
  return container?.ports?.some(({ name }) => name === ('tls-grpc' satisfies keyof typeof tlsPorts)) === true;
}
