// SPDX-License-Identifier: Apache-2.0
// Decides the ports and the configuration of the nodes of `shortlink dev`.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { formatHostPort, isWildcard, parseHostPort } from '@shortlink/common/host-port.ts';
import { parseOption } from '@shortlink/common/option-values.ts';
import type { OptionSpec, OptionValue } from '@shortlink/common/option-values.ts';
import { nestValues } from '@shortlink/common/options.ts';
import type { OptionProblem } from '@shortlink/common/options.ts';
import { stringify } from 'yaml';
import { options } from '../../config/options.ts';

export const devHost = '127.0.0.1';
export const devDefaultBasePort = 7400;
/** Each kind of listener has a hundred ports. */
export const devMaxNodes = 100;

/** The addresses on which a node listens. Nodes count from 0, like the pods of a StatefulSet. */
export function devAddresses(basePort: number, index: number) {
  const at = (offset: number): string => `${devHost}:${basePort + offset + index}`;
  return { redirect: at(0), api: at(100), grpc: at(200), peer: at(300), ops: at(400) } as const;
}

/** Computes the base port from the redirect address of a node; undefined when there is no such port. */
export function basePortOf(redirectAddress: string, index: number): number | undefined {
  const port = parseHostPort(redirectAddress)?.port;
  return port === undefined || port - index < 1 ? undefined : port - index;
}

/** The number of a node from the name of its folder, `node<i>`; undefined for other folders. */
export function indexOfFolder(name: string): number | undefined {
  const match = /^node(0|[1-9]\d?)$/.exec(name);
  return match === null ? undefined : Number(match[1]);
}

export type GivenOptions = ReadonlyMap<string, OptionValue>;

/** Parses the pairs `option=value` of --set. */
export function parseSettings(pairs: readonly string[]): { given: GivenOptions; problems: readonly OptionProblem[] } {
  const given = new Map<string, OptionValue>();
  const problems: OptionProblem[] = [];
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    const name = pair.slice(0, Math.max(at, 0)).trim();
    const spec = Object.entries<OptionSpec>(options).find(([option]) => option === name)?.[1];
    const parsed =
      spec === undefined
        ? { problem: 'must be option=value with a known option' }
        : parseOption(spec, pair.slice(at + 1));
    if ('value' in parsed) given.set(name, parsed.value);
    // The value of a misspelt option may be a secret.
    else problems.push({ option: `--set ${at < 0 ? pair : name}`, source: undefined, message: parsed.problem });
  }
  return { given, problems };
}

export interface NewNode {
  readonly index: number;
  readonly basePort: number;
  /** `name=host:port` of all founders when the node is one of them; otherwise empty. */
  readonly initialNodes: readonly string[];
  /** Peer addresses of members when the node joins them; otherwise empty. */
  readonly join: readonly string[];
  /** The options objectStore.* of the other nodes. */
  readonly objectStore: GivenOptions;
  /** Options that the user has set. They override the layout. */
  readonly settings: GivenOptions;
}

/** The folder of the object store, beside the folders of the nodes. */
export const devObjectStoreFolder = 'objects';

/** Returns whether the URL is the folder of the object store in `data`. */
export function sharesObjects(url: string, data: string): boolean {
  return url === pathToFileURL(resolve(data, devObjectStoreFolder)).href;
}

/**
 * Renders the config.yaml of a node. It lies in the data folder, and names it by `.`, so that the folder can be moved.
 */
export function renderDevConfig(node: NewNode): string {
  const addresses = devAddresses(node.basePort, node.index);
  const values = new Map<string, OptionValue>([
    ['node.name', `node${node.index}`],
    ['data.dir', '.'],
    ...Object.entries(addresses).map(([name, address]) => [`${name}.address`, address] as const),
    ['shutdown.lameDuckMs', 0],
    ...node.objectStore,
  ]);
  if (node.initialNodes.length > 0) values.set('cluster.initialNodes', node.initialNodes);
  if (node.join.length > 0) values.set('cluster.join', node.join);
  for (const [name, value] of node.settings) values.set(name, value);
  return renderConfig(values);
}

/** Renders options as YAML. */
export function renderConfig(values: GivenOptions): string {
  return `# Options: docs/reference/configuration.md\n${stringify(nestValues(Object.fromEntries(values)))}`;
}

/** The address at which this machine reaches a listener, which may listen on all interfaces. */
export function connectable(address: string): string {
  const parsed = parseHostPort(address);
  if (parsed === undefined) return address;
  return isWildcard(parsed.host) ? formatHostPort({ host: devHost, port: parsed.port }) : address;
}
