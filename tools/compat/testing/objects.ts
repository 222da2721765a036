// SPDX-License-Identifier: Apache-2.0
import { entry, listOf, namesOf } from '../entry.ts';
import type { Entries, Entry } from '../entry.ts';

type Texts = Readonly<Record<string, string>>;

interface Metadata {
  readonly name?: string;
  readonly labels?: Texts;
  readonly annotations?: Texts;
}

interface Port {
  readonly name?: string;
  readonly port?: number | string;
  readonly containerPort?: number;
}

interface Container {
  readonly name: string;
  readonly ports?: readonly Port[];
  readonly env?: readonly { readonly name: string }[];
}

interface Template {
  readonly metadata?: Metadata;
  readonly spec?: { readonly containers?: readonly Container[] };
}

/** The fields of a Kubernetes object that other objects refer to. */
export interface NamedObject {
  readonly kind: string;
  readonly metadata: Metadata;
  readonly type?: string;
  readonly data?: Texts;
  readonly stringData?: Texts;
  readonly spec?: {
    readonly selector?: Readonly<Record<string, unknown>>;
    readonly ports?: readonly Port[];
    readonly template?: Template;
    /** Only PodMonitors have this field. */
    readonly podMetricsEndpoints?: readonly {
      readonly relabelings?: readonly { readonly targetLabel?: string }[];
    }[];
    readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[];
  };
}

/** These labels contain the version, so their values change with every release. */
const releaseLabels = ['helm.sh/chart', 'app.kubernetes.io/version'];

/** Describes the names, data keys, labels, annotations and ports of Kubernetes objects. */
export function objectsEntry(objects: readonly NamedObject[]): Entry {
  return {
    parts: Object.fromEntries(objects.map((one) => [`${one.kind} ${one.metadata.name ?? ''}`, objectEntry(one)])),
  };
}

function objectEntry({ metadata, type, data, stringData, spec = {} }: NamedObject): Entry {
  const { selector, ports = [], template, podMetricsEndpoints = [], volumeClaimTemplates = [] } = spec;
  const relabelings = podMetricsEndpoints.flatMap((endpoint) => endpoint.relabelings ?? []);
  const fixed = { ...(type === undefined ? {} : { type }), ...(selector === undefined ? {} : { selector }) };
  return entry({
    fixed: Object.keys(fixed).length === 0 ? undefined : fixed,
    parts: filled({
      ...metadataParts(metadata),
      keys: namesOf(Object.keys({ ...data, ...stringData })),
      ports: portsEntry(ports),
      'labels of series': namesOf(relabelings.flatMap(({ targetLabel }) => targetLabel ?? [])),
      claims: namesOf(volumeClaimTemplates.map((one) => one.metadata.name)),
      pods: { parts: template === undefined ? {} : podParts(template) },
    }),
  });
}

function podParts({ metadata = {}, spec = {} }: Template): Entries {
  const containers = (spec.containers ?? []).map(({ name, ports = [], env = [] }): [string, Entry] => [
    `container ${name}`,
    { parts: filled({ ports: portsEntry(ports), variables: namesOf(env.map((one) => one.name)) }) },
  ]);
  return { ...filled(metadataParts(metadata)), ...Object.fromEntries(containers) };
}

function metadataParts({ labels = {}, annotations = {} }: Metadata): Entries {
  return {
    labels: listOf(labels, (value, name) => (releaseLabels.includes(name) ? {} : { fixed: { value } })),
    annotations: namesOf(Object.keys(annotations)),
  };
}

function portsEntry(ports: readonly Port[]): Entry {
  const numbers = ports.map(({ name, port, containerPort }) => [
    name ?? '',
    { fixed: { port: port ?? containerPort } },
  ]);
  return { parts: Object.fromEntries(numbers) };
}

/** Returns only the entries that contain at least one nested entry. */
function filled(entries: Entries): Entries {
  return Object.fromEntries(Object.entries(entries).filter(([, { parts = {} }]) => Object.keys(parts).length > 0));
}
