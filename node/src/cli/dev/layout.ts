// SPDX-License-Identifier: Apache-2.0
// Assigns ports and generates the configuration for the nodes of `shortlink dev`.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { formatHostPort, isWildcard, parseHostPort } from '@shortlink/common/config/host-port.ts';
import { parseOption } from '@shortlink/common/config/option-values.ts';
import type { OptionSpec, OptionValue } from '@shortlink/common/config/option-values.ts';
import { nestValues } from '@shortlink/common/config/options.ts';
import type { OptionProblem } from '@shortlink/common/config/options.ts';
import { stringify } from 'yaml';
import { options } from '../../config/options.ts';

export const devHost = '127.0.0.1';
export const devDefaultBasePort = 7400;
/** Each kind of listener has a range of 100 ports. */
export const devMaxNodes = 100;

/** Returns a node's listen addresses. Indexes start at 0, like StatefulSet ordinals. */
export function devAddresses(basePort: number, index: number) {
  const at = (offset: number): string => `${devHost}:${basePort + offset + index}`;
  return { redirect: at(0), api: at(100), grpc: at(200), peer: at(300), ops: at(400) } as const;
}

/** Derives the base port from a node's redirect address. Returns undefined if the result is not a valid port. */
export function basePortOf(redirectAddress: string, index: number): number | undefined {
  const port = parseHostPort(redirectAddress)?.port;
  return port === undefined || port - index < 1 ? undefined : port - index;
}

/** Parses a node's index from its directory name, `node<i>`. Returns undefined for other names. */
export function indexOfDirectory(name: string): number | undefined {
  const match = /^node(0|[1-9]\d?)$/.exec(name);
  return match === null ? undefined : Number(match[1]);
}

export type GivenOptions = ReadonlyMap<string, OptionValue>;

/** Parses the `option=value` pairs of `--set`. */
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
    // Omit the value from the message, because the value of a misspelled option may be a secret.
    else problems.push({ option: `--set ${at < 0 ? pair : name}`, source: undefined, message: parsed.problem });
  }
  return { given, problems };
}

export interface NewNode {
  readonly index: number;
  readonly basePort: number;
  /** For an initial node, the `name=host:port` of all initial nodes; otherwise empty. */
  readonly initialNodes: readonly string[];
  /** For a joining node, the peer addresses of existing members; otherwise empty. */
  readonly join: readonly string[];
  /** The `objectStore.*` options shared with the other nodes. */
  readonly objectStore: GivenOptions;
  /** Options set by the user, which override the generated ones. */
  readonly settings: GivenOptions;
}

/** The object store directory, next to the node directories. */
export const devObjectStoreDirectory = 'objects';

/** Returns whether the URL is the default object store directory in `data`. */
export function sharesObjects(url: string, data: string): boolean {
  return url === pathToFileURL(resolve(data, devObjectStoreDirectory)).href;
}

/**
 * Renders a node's config.yaml. The file is stored in the node's data directory and sets `data.dir` to `.`, so that the
 * directory can be moved.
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

/** Returns the address at which this machine can reach a listener, replacing a wildcard host with loopback. */
export function connectable(address: string): string {
  const parsed = parseHostPort(address);
  if (parsed === undefined) return address;
  return isWildcard(parsed.host) ? formatHostPort({ host: devHost, port: parsed.port }) : address;
}
