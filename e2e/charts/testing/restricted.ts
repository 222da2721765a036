// SPDX-License-Identifier: Apache-2.0
import type { Json, Manifest } from './chart.ts';

interface PodSpec extends Json {
  readonly securityContext?: Json;
  readonly containers: readonly (Json & { readonly name: string; readonly securityContext?: Json })[];
  readonly volumes?: readonly Json[];
}

/** Returns the pod spec of a Pod or Deployment manifest. */
export function podSpecOf({ kind, ...rest }: Manifest): PodSpec | undefined {
  const spec = rest['spec'] as Json;
  if (kind === 'Pod') return spec as PodSpec;
  return kind === 'Deployment' ? (spec['template'] as { readonly spec: PodSpec }).spec : undefined;
}

/**
 * Returns the violations of the "restricted" Pod Security Standard. A writable root file system also counts as a
 * violation.
 */
export function violations({ securityContext = {}, containers, volumes = [], ...rest }: PodSpec): string[] {
  const { runAsNonRoot, seccompProfile } = securityContext as { runAsNonRoot?: boolean; seccompProfile?: Json };
  const ofPod = [
    ...(runAsNonRoot === true ? [] : ['may run as root']),
    ...(seccompProfile?.['type'] === 'RuntimeDefault' ? [] : ['has no seccomp profile']),
    ...['hostNetwork', 'hostPID', 'hostIPC'].filter((field) => rest[field] === true),
    ...(volumes.every((one) => 'secret' in one) ? [] : ['has volumes other than Secrets']),
  ];
  const ofContainers = containers.flatMap(({ name, securityContext: own = {} }) => {
    const { allowPrivilegeEscalation, readOnlyRootFilesystem, capabilities } = own as {
      allowPrivilegeEscalation?: boolean;
      readOnlyRootFilesystem?: boolean;
      capabilities?: { readonly drop?: readonly string[]; readonly add?: readonly string[] };
    };
    return [
      ...(allowPrivilegeEscalation === false ? [] : [`${name} may gain privileges`]),
      ...(readOnlyRootFilesystem === true ? [] : [`${name} has a writable root file system`]),
      ...(capabilities?.drop?.includes('ALL') === true && capabilities.add === undefined
        ? []
        : [`${name} does not drop all capabilities, or adds some`]),
    ];
  });
  return [...ofPod, ...ofContainers];
}
