// SPDX-License-Identifier: Apache-2.0
import type { Pki } from '@shortlink/common/admin/pki.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { PodAccess } from '../../ports/pod-access.ts';
import type { RecoveryApi } from '../../ports/recovery-api.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { cliErrorOf } from './failures.ts';

/** The Kubernetes cluster and namespace that the flags select. */
export interface KubeTarget {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly namespace: string | undefined;
}

/** A command's access to Kubernetes and to the nodes, with the user's permissions. */
export interface Session {
  readonly kube: KubeApi;
  readonly pods: PodAccess;
  /** The namespace from the flag, or else from the context. */
  readonly namespace: string;
  readonly clock: Clock & Timers;
  readonly random: Random;
  readonly digest: Digest;
  readonly pki: Pki;
  /** Connects to the nodes of a cluster through the API server, until `signal` is aborted. */
  readonly clusterApiOf: (
    cluster: ShortLinkCluster,
    pods: readonly PodObject[],
    signal: AbortSignal,
  ) => ClusterApi & RecoveryApi;
  readonly close: () => void;
  /** Whether the command selects its cluster with `--cluster`, rather than with an argument. */
  readonly hasClusterFlag?: boolean;
}

/**
 * Prepares a session without sending any request.
 * @throws CliError if the kubeconfig is unusable
 */
export type Connect = (target: KubeTarget) => Session;

interface SessionFlags extends KubeTarget {
  readonly timeout: number;
}

/** Runs a command in a session and then closes the session. Kubernetes and node errors are converted to CliErrors. */
export async function withSession<T>(
  connect: Connect,
  flags: SessionFlags,
  run: (session: Session, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const session = connect(flags);
  const stopping = new AbortController();
  const cancel = session.clock.after(flags.timeout, () => {
    stopping.abort(
      new CliError('unavailable', `the command did not finish within ${flags.timeout} ms; increase --timeout`),
    );
  });
  try {
    return await run({ ...session, hasClusterFlag: 'cluster' in flags }, stopping.signal);
  } catch (error) {
    throw cliErrorOf(error);
  } finally {
    cancel();
    stopping.abort(new CliError('unavailable', 'the command has ended'));
    session.close();
  }
}
