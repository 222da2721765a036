// SPDX-License-Identifier: Apache-2.0
// The `plan` command, which previews the operator's next steps for an existing cluster or a manifest.
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { storedCluster } from '../../crd/read-cluster.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { Plan } from '../../plan/step.ts';
import { clusters } from '../../reconcile/kube/watched.ts';
import { readClusterFile } from '../cluster/cluster-file.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { printResult } from '../output/print.ts';
import { version } from '../output/version.ts';
import { keyChanges } from '../planning/key-changes.ts';
import { planNewCluster, planLive } from '../planning/live-plan.ts';
import { planJson, planText } from '../planning/plan-text.ts';
import { clusterArgument, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, Session } from '../session/session.ts';

const summary = 'Preview the operator’s steps, with their reasons and preconditions';
const order =
  'This command uses the operator’s planner. The operator plans again after each step, so later steps may change.';
const rules = 'CEL validation rules are not checked. To check them, run kubectl apply --dry-run=server -f FILE.';

/** The `shortlink plan` command, which needs no Kubernetes cluster. */
const filePlanCommand = command({
  path: ['plan'],
  summary,
  details: [
    'Plans the creation of a new cluster. To plan changes to an existing cluster, use kubectl shortlink plan.',
    order,
    rules,
  ],
  args: [],
  flags: {
    file: {
      kind: 'string',
      required: true,
      path: true,
      short: 'f',
      help: 'ShortLinkCluster manifest, or - for standard input.',
    },
    ...outputFlags,
  },
  run: ({ flags, io }) => {
    const cluster = readClusterFile(flags.file);
    const plan = planJson(cluster.metadata.name, withoutIdleSync(planNewCluster(cluster), cluster), []);
    printResult(io, flags.output, plan, () => planText(plan));
    return Promise.resolve();
  },
});

/** `shortlink plan` is a separate program, because no other `shortlink` command needs the operator's planner. */
export const shortlinkPlan: Program = {
  name: 'shortlink',
  version,
  headline: 'shortlink plan — preview the operator’s steps.',
  commands: [filePlanCommand],
};

export const planCommand = (connect: Connect) =>
  command({
    path: ['plan'],
    summary,
    details: [
      'Without a file, the plan is for the cluster’s current spec. With a file, it shows what applying the file ' +
        'would change or create.',
      order,
      rules,
    ],
    args: [clusterArgument],
    flags: {
      file: { kind: 'string', path: true, short: 'f', help: 'ShortLinkCluster manifest, or - for standard input.' },
      ...kubeFlags,
      ...outputFlags,
    },
    run: async ({ flags, args, io }) => {
      const { file } = flags;
      if (file !== undefined && args.cluster !== undefined)
        throw new CliError('usage', 'specify either a cluster name or a file, but not both');
      const written = file === undefined ? undefined : readClusterFile(file);
      const plan = await withSession(connect, namespaceOf(flags, written), async (session, signal) => {
        return written === undefined
          ? planOfLive(session, await findCluster(session, args.cluster, signal), signal)
          : planOfFile(session, written, signal);
      });
      printResult(io, flags.output, plan, () => planText(plan));
    },
  });

/** Uses the namespace in the file, as `kubectl apply` does. */
function namespaceOf<F extends { readonly namespace: string | undefined }>(
  flags: F,
  written: ShortLinkCluster | undefined,
): F {
  const own = written?.metadata.namespace;
  if (own !== undefined && flags.namespace !== undefined && own !== flags.namespace)
    throw new CliError('usage', `namespace ${own} in the file does not match --namespace ${flags.namespace}`);
  return { ...flags, namespace: flags.namespace ?? own };
}

/** @param live the cluster as it is stored, if `cluster` has the spec of a file */
async function planOfLive(session: Session, cluster: ShortLinkCluster, signal: AbortSignal, live = cluster) {
  const { plan, warnings } = await planLive(session, cluster, signal);
  return planJson(
    `${cluster.metadata.namespace ?? ''}/${cluster.metadata.name}`,
    withoutIdleSync(plan, cluster, live),
    warnings,
  );
}

async function planOfFile(session: Session, written: ShortLinkCluster, signal: AbortSignal) {
  const { kube, namespace } = session;
  const { name, annotations } = written.metadata;
  const found = await kube.get(clusters, { namespace, name }, signal);
  if (found === undefined) {
    const fresh = { ...written, metadata: { ...written.metadata, namespace } };
    const warnings = [`${name} does not exist yet: this plan creates it`];
    return planJson(`${namespace}/${name}`, withoutIdleSync(planNewCluster(fresh), fresh), warnings);
  }
  const live = storedCluster(found);
  const metadata = { ...live.metadata, annotations: { ...live.metadata.annotations, ...annotations } };
  const plan = await planOfLive(session, { ...live, metadata, spec: written.spec }, signal, live);
  return { ...plan, changes: [...plan.changes, ...keyChanges(live, written)] };
}

/** Every plan syncs the domains, which is worth showing only if their spec changes. */
function withoutIdleSync(plan: Plan, cluster: ShortLinkCluster, live?: ShortLinkCluster): Plan {
  if (canonicalJson(cluster.spec.domains ?? []) !== canonicalJson(live?.spec.domains ?? [])) return plan;
  return { ...plan, routines: plan.routines.filter(({ kind }) => kind !== 'syncDomains') };
}
