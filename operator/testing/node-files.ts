// SPDX-License-Identifier: Apache-2.0
// What a simulated node reads from its pod: its options, its admin token and its certificates.
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { defined } from '@shortlink/common/assert.ts';
import { loadConfig } from '../../node/src/config/load.ts';
import type { Loaded } from '../../node/src/config/load.ts';
import type { Config } from '../../node/src/config/options.ts';
import type { ConfigMap } from '../src/desired/configuration.ts';
import { nodeContainer, podHost } from '../src/desired/names.ts';
import type { SecretObject } from '../src/reconcile/kube/kube-views.ts';
import { configMaps, secrets } from './kinds/plain-kinds.ts';
import type { Container, Pod } from './kinds/workloads.ts';
import type { Core } from './server/core.ts';

/** The kubelet's default `syncFrequency`. */
const syncMs = 60_000;
const loadedConfigs = new Map<string, Loaded>();
const trustedCertificates = new Map<string, ReturnType<typeof nodePki.read>>();

/** Returns the node.yaml that the pod would read now. As in the kubelet, later sources override earlier ones. */
export function configFileOf(core: Core, { metadata: { namespace }, spec }: Pod): string | undefined {
  const volume = spec.volumes?.find(({ name }) => name === 'config');
  const files = (volume?.projected?.sources ?? [volume]).flatMap((source) => {
    if (source?.configMap === undefined) return [];
    const { name, items } = source.configMap;
    const key = items?.find(({ path }) => path === 'node.yaml')?.key ?? 'node.yaml';
    return core.get<ConfigMap>(configMaps, { namespace, name })?.data[key] ?? [];
  });
  return files.at(-1);
}

/**
 * The files of one node process. It sees only the Secrets that its pod mounts, and their changes up to a minute late. The
 * files of a deleted Secret remain.
 */
export class NodeFiles {
  readonly #core: Core;
  readonly #pod: Pod;
  readonly #config: Config;
  /** The keys of each mounted Secret, by mount path. */
  readonly #mounts = new Map<string, Readonly<Record<string, string>>>();
  #syncedMs = -Infinity;

  /** Returns undefined if a real node would exit, because of its options or for lack of an admin token. */
  static open(core: Core, pod: Pod): NodeFiles | undefined {
    const loaded = loadOptions(pod, configFileOf(core, pod) ?? '');
    if ('problems' in loaded) return undefined;
    const files = new NodeFiles(core, pod, loaded.config);
    return files.adminToken === '' ? undefined : files;
  }

  private constructor(core: Core, pod: Pod, config: Config) {
    this.#core = core;
    this.#pod = pod;
    this.#config = config;
  }

  get adminToken(): string {
    return this.#read(this.#config.auth.adminTokenFile).trim();
  }

  /** Returns whether a client with these CAs accepts the node's certificate. */
  isTrustedBy(authorities: string): boolean {
    const { name, namespace = '', labels } = this.#pod.metadata;
    const cluster = { name: labels?.['app.kubernetes.io/instance'] ?? '', namespace };
    const [certificate] = verifiedChain(this.#read(this.#config.tls.peer.certFile), authorities) ?? [];
    if (certificate === undefined) return false;
    const { nowMs } = this.#core;
    const hasName = [name, '*'].some((host) => certificate.dnsNames.includes(podHost(cluster, host)));
    return hasName && certificate.notBeforeMs <= nowMs && nowMs < certificate.notAfterMs;
  }

  /** Returns whether this node accepts a connection with the peer. */
  trusts(peer: NodeFiles): boolean {
    const { caFile } = this.#config.tls.peer;
    return caFile === '' ? peer.#config.tls.peer.caFile === '' : peer.isTrustedBy(this.#read(caFile));
  }

  #read(path: string): string {
    if (this.#core.nowMs - this.#syncedMs >= syncMs) this.#sync();
    const slash = path.lastIndexOf('/');
    return atob(this.#mounts.get(path.slice(0, slash))?.[path.slice(slash + 1)] ?? '');
  }

  #sync(): void {
    const { metadata, spec } = this.#pod;
    this.#syncedMs = this.#core.nowMs;
    for (const { name, mountPath } of containerOf(this.#pod).volumeMounts ?? []) {
      const secretName = spec.volumes?.find((volume) => volume.name === name)?.secret?.secretName;
      if (secretName === undefined) continue;
      const secret = this.#core.get<SecretObject>(secrets, { namespace: metadata.namespace, name: secretName });
      if (secret !== undefined) this.#mounts.set(mountPath, secret.data ?? {});
    }
  }
}

function containerOf({ spec }: Pod): Container {
  return defined(
    spec.containers.find(({ name }) => name === nodeContainer),
    'the node container',
  );
}

/** Runs the real node's configuration loader on the pod's flags, variables and file. */
function loadOptions(pod: Pod, text: string): Loaded {
  const { args = [], env = [] } = containerOf(pod);
  const expanded = (value: string): string => value.replaceAll('$(POD_NAME)', pod.metadata.name);
  const sources = {
    argv: args.filter((arg) => arg !== 'node' && !arg.startsWith('--config=')).map(expanded),
    env: Object.fromEntries(env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, expanded(value)]]))),
    file: { name: 'node.yaml', directory: '/', text },
  };
  const key = JSON.stringify(sources);
  const loaded = loadedConfigs.get(key) ?? loadConfig(sources);
  loadedConfigs.set(key, loaded);
  return loaded;
}

/** Returns the chain if one of the authorities has signed it. */
function verifiedChain(pem: string, authorities: string): ReturnType<typeof nodePki.read> {
  const key = `${pem}\0${authorities}`;
  if (!trustedCertificates.has(key)) {
    const chain = nodePki.read(pem);
    const isSigned = nodePki.read(authorities)?.some((ca) => chain?.some((one) => nodePki.isSignedBy(one.pem, ca.pem)));
    trustedCertificates.set(key, isSigned === true ? chain : undefined);
  }
  return trustedCertificates.get(key);
}
