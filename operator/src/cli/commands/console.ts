// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { ports, tlsPorts } from '../../desired/names.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { ObjectKey } from '../../ports/kube-api.ts';
import type { ForwardedPort } from '../../ports/pod-access.ts';
import { isTrue } from '../../reconcile/kube/kube-views.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { tokenSecretOf } from '../../reconcile/kube/token-secret.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { podsOf } from '../cluster/pods-of.ts';
import { clusterArgument, kubeFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, KubeTarget, Session } from '../session/session.ts';

const forwardMs = dayMs;
const checkEveryMs = 500;

export const consoleCommand = (connect: Connect): Command =>
  command({
    path: ['console'],
    summary: 'Forward a local port to the web console and show how to sign in',
    details: ['Listens on 127.0.0.1 until you press Ctrl-C, or for 24 hours. --timeout limits the search for a pod.'],
    args: [clusterArgument],
    flags: {
      port: { kind: 'int', default: 0, min: 0, max: 65_535, help: 'Local port; 0 selects a free one.' },
      ...kubeFlags,
    },
    run: async ({ flags, args, io }) => {
      const { cluster, chosen } = await withSession(connect, flags, async (session, signal) => {
        const found = await findCluster(session, args.cluster, signal);
        return { cluster: found, chosen: await choosePod(session, found, signal) };
      });
      const pod = { namespace: cluster.metadata.namespace, name: chosen.metadata.name };
      await withSession(connect, { ...flags, timeout: forwardMs }, async (session, signal) => {
        const isTls = cluster.spec.tls.api === 'Required';
        const api = await session.pods.forward(pod, isTls ? tlsPorts['tls-api'] : ports.api, signal, flags.port);
        io.out(`Console: ${isTls ? 'https' : 'http'}://${api.address}/console/\n`);
        io.out(`Sign in with an API key, or with the admin token:\n  ${tokenCommand(cluster, chosen, flags)}\n`);
        if (isTls) io.err("The certificate is issued for the pod's DNS name, so the browser shows a warning.");
        if (cluster.spec.links.publicUrl === undefined) io.err(await forwardRedirects(session, pod, signal));
        io.out(`Forwarding to pod ${pod.name}. Press Ctrl-C to stop.`);
        await keepForwarding(session, api, signal);
      });
    },
  });

/** Prefers a ready pod, but falls back to any running pod, because the console is served before a pod is ready. */
async function choosePod(session: Session, cluster: ShortLinkCluster, signal: AbortSignal): Promise<PodObject> {
  const { name } = cluster.metadata;
  const pods = await podsOf(session, cluster, signal);
  if (pods === undefined) throw new CliError('failed', `you do not have permission to list the pods of ${name}`);
  const running = pods.filter((pod) => pod.status?.phase === 'Running' && pod.metadata.deletionTimestamp === undefined);
  const chosen = running.find((pod) => isTrue(pod.status?.conditions, 'Ready')) ?? running[0];
  if (chosen === undefined)
    throw new CliError('unavailable', `${name} has no running pod; see kubectl shortlink status`);
  return chosen;
}

/**
 * Returns a kubectl command line that prints the admin token. The plugin does not print the token itself, so it needs
 * no access to Secrets.
 */
function tokenCommand(cluster: ShortLinkCluster, pod: PodObject, { kubeconfig, context }: KubeTarget): string {
  const secret = tokenSecretOf(cluster, pod);
  const flags = Object.entries({ kubeconfig, context, namespace: cluster.metadata.namespace }).flatMap(
    ([flag, value]) => (value === undefined ? [] : `--${flag} '${value.replaceAll("'", String.raw`'\''`)}'`),
  );
  return `kubectl ${flags.join(' ')} get secret ${secret} -o jsonpath='{.data.token}' | base64 -d`;
}

/**
 * Also forwards the redirect port, and returns a notice for the user. If `spec.links.publicUrl` is not set, the console
 * builds short URLs from its own host name and the redirect port.
 */
async function forwardRedirects({ pods }: Session, pod: ObjectKey, signal: AbortSignal): Promise<string> {
  try {
    const { address } = await pods.forward(pod, ports.redirect, signal, ports.redirect);
    return `spec.links.publicUrl is not set: short URLs use http://${address} and work only on this machine.`;
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return `Short URLs will not open: spec.links.publicUrl is not set, and local port ${ports.redirect} is unavailable.`;
  }
}

/** @throws KubeError when the API server rejects a forwarded connection */
async function keepForwarding({ clock }: Session, port: ForwardedPort, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const denial = port.denial();
    if (denial !== undefined) throw denial;
    await new Promise<void>((resolve) => void clock.after(checkEveryMs, resolve));
  }
}
