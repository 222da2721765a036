// SPDX-License-Identifier: Apache-2.0
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { Pki } from '../../ports/pki.ts';
import type { PodAccess } from '../../ports/pod-access.ts';
import type { RecoveryApi } from '../../ports/recovery-api.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { cliErrorOf } from './failures.ts';

/** The Kubernetes that the flags choose. */
export interface KubeTarget {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly namespace: string | undefined;
}

/** The access of a command to Kubernetes and to the nodes, with the permissions of the user. */
export interface Session {
  readonly kube: KubeApi;
  readonly pods: PodAccess;
  /** Namespace of the flag or, without it, of the context. */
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
}

/** Prepares a session; it sends no request yet. @throws CliError when the kubeconfig cannot be used */
export type Connect = (target: KubeTarget) => Session;

interface SessionFlags extends KubeTarget {
  readonly timeout: number;
}

/**
 * Runs a command with a session and closes it afterwards. Errors of Kubernetes and of nodes become errors of the
 * command line.
 */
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
    return await run(session, stopping.signal);
  } catch (error) {
    throw cliErrorOf(error);
  } finally {
    cancel();
    stopping.abort(new CliError('unavailable', 'the command has ended'));
    session.close();
  }
}
