// SPDX-License-Identifier: Apache-2.0
// Validates rules that involve several options, and computes derived defaults such as `*.advertise` and
// `chunks.maxHotBytes`.
import { networkInterfaces } from 'node:os';
import { bucketServiceOf, bucketUrlForms, isSameObjectStore } from '@shortlink/common/admin/object-store-url.ts';
import {
  dualStackHost,
  formatHostPort,
  isLoopback,
  isWildcard,
  loopbackAddress,
  parseHostPort,
} from '@shortlink/common/config/host-port.ts';
import type { OptionProblem } from '@shortlink/common/config/options.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { parseNamedAddress } from './addresses.ts';
import type { NamedAddress } from './addresses.ts';
import type { ContainerMemory } from './container-memory.ts';
import { budgetOptions } from './memory-budget.ts';
import type { FlatConfig, RawConfig } from './options.ts';
import { defaultPeerAddress } from './peer-listener.ts';

/** The given options, with the default that other defaults and the checks depend on. */
type Given = RawConfig & Pick<FlatConfig, 'peer.address'>;

export interface Normalized {
  readonly values: FlatConfig;
  readonly problems: readonly OptionProblem[];
}

/**
 * A check that involves several options. The check is skipped if any option in `reads` has already been reported as
 * invalid.
 */
interface CrossCheck {
  readonly reads: readonly (keyof RawConfig)[];
  readonly run: (raw: Given) => OptionProblem[];
}

/** The optional TLS listeners of the APIs. */
const apiTlsListeners = ['api.tlsAddress', 'grpc.tlsAddress', 'live.tlsAddress', 'resp.tlsAddress'] as const;
/** Listeners that require authentication. `live.address` may be unset. */
const apiListeners = ['api.address', 'grpc.address', 'live.address', 'resp.address', ...apiTlsListeners] as const;
const listeners = ['redirect.address', ...apiListeners, 'peer.address', 'ops.address'] as const;
const membership = ['node.name', 'cluster.initialNodes', 'cluster.join'] as const;
const peerTls = ['tls.peer.caFile', 'tls.peer.certFile', 'tls.peer.keyFile'] as const;
const apiTls = ['tls.api.certFile', 'tls.api.keyFile'] as const;

/** Each of these options restricts who may use the APIs. */
const authentication = ['auth.tokensFile', 'auth.adminTokenFile', 'auth.clientCaFile', 'oidc.issuer'] as const;
const oidcRequires = ['oidc.clientId', 'api.publicUrl'] as const;

/** Providers at which anyone can create an account: Google, GitLab.com, Apple, and Microsoft's personal accounts. */
const publicIssuer =
  /^https:\/\/(accounts\.google\.com|gitlab\.com|appleid\.apple\.com|login\.microsoftonline\.com\/9188040d-6c67-4c5b-b112-36a304b66dad)(\/.*)?$/i;

const bucketOnly = ['objectStore.endpoint', 'objectStore.region', 'objectStore.credentialsFile'] as const;

const crossChecks: readonly CrossCheck[] = [
  { reads: membership, run: membershipProblems },
  { reads: ['node.name', 'cluster.initialNodes', 'peer.address', 'peer.advertise'], run: advertiseProblems },
  { reads: ['raft.electionTicks', 'raft.heartbeatTicks'], run: tickProblems },
  { reads: ['ring.suspectAfterMs', 'ring.downAfterMs', 'ring.outAfterMs'], run: livenessProblems },
  { reads: ['raft.maxInflightBytes', 'raft.maxUncommittedBytes'], run: flowProblems },
  { reads: listeners, run: listenerProblems },
  { reads: [...peerTls, 'tls.peer.allowedNames', 'auth.clientCaFile'], run: tlsProblems },
  { reads: [...apiTlsListeners, ...apiTls], run: apiTlsProblems },
  { reads: ['objectStore.url', ...bucketOnly], run: objectStoreProblems },
  { reads: ['chunks.sealAfterBytes', 'chunks.maxHotBytes'], run: hotLimitProblems },
  {
    reads: ['streams.eraseWithinMs', 'chunks.sealAfterMs', 'chunks.gcMinAgeMs', 'backup.windowMs'],
    run: eraseProblems,
  },
  { reads: ['backup.url', 'objectStore.url', 'backup.endpoint', 'objectStore.endpoint'], run: backupProblems },
  { reads: ['oidc.issuer', ...oidcRequires], run: oidcProblems },
  { reads: ['oidc.issuer', 'oidc.defaultRole', 'oidc.emailDomains'], run: publicProviderProblems },
  { reads: [...apiListeners, ...authentication], run: exposureProblems },
];

/**
 * Fills in derived options and runs the cross-option checks.
 * @param bad the options that have already been reported as invalid
 */
export function normalize(given: RawConfig, bad: ReadonlySet<string>, container?: ContainerMemory): Normalized {
  const raw = { ...given, 'peer.address': given['peer.address'] ?? defaultPeerAddress(given) };
  const applicable = crossChecks.filter((check) => !check.reads.some((name) => bad.has(name)));
  return {
    values: {
      ...raw,
      ...listening(raw),
      ...advertised(raw),
      ...hotLimit(raw),
      ...eraseWithin(raw),
      ...budgetOptions(raw, container),
    },
    problems: applicable.flatMap((check) => check.run(raw)),
  };
}

function listening(raw: Given): Partial<Pick<FlatConfig, (typeof listeners)[number]>> {
  if (!raw['node.dualStack']) return {};
  const interfaces = networkInterfaces();
  const hosts = new Map([
    ['0.0.0.0', dualStackHost(interfaces)],
    ['127.0.0.1', loopbackAddress(interfaces)],
  ]);
  const addresses = listeners.map((option) => {
    const address = parseHostPort(raw[option] ?? '');
    const host = hosts.get(address?.host ?? '');
    return [option, address === undefined || host === undefined ? raw[option] : formatHostPort({ ...address, host })];
  });
  return Object.fromEntries(addresses) as Pick<FlatConfig, (typeof listeners)[number]>;
}

/** Returns the initial nodes, which bootstrap the cluster. */
export function initialNodes(config: {
  readonly cluster: { readonly initialNodes: readonly string[] };
}): NamedAddress[] {
  return config.cluster.initialNodes.flatMap((text) => parseNamedAddress(text) ?? []);
}

/** Default of streams.eraseWithinMs. */
const eraseWithinMs = 30 * dayMs;

/** Default of backup.windowMs. */
const windowMs = 7 * dayMs;

/**
 * The default of `chunks.maxHotBytes`, as a multiple of the generation size (`chunks.sealAfterBytes`). Up to 16
 * generations may wait for upload, and the default adds a 50% margin.
 */
const hotGenerations = 24;

function hotLimit(raw: Given): Pick<FlatConfig, 'chunks.maxHotBytes'> {
  return { 'chunks.maxHotBytes': raw['chunks.maxHotBytes'] ?? hotGenerations * raw['chunks.sealAfterBytes'] };
}

type Advertised = Pick<FlatConfig, 'peer.advertise' | 'redirect.advertise' | 'api.advertise' | 'grpc.advertise'>;

function advertised(raw: Given): Advertised {
  const peer = peerAdvertise(raw) ?? raw['peer.address'];
  const host = parseHostPort(peer)?.host ?? 'localhost';
  const reachable = (address: string): string => {
    const listen = parseHostPort(address);
    return listen !== undefined && isWildcard(listen.host) ? formatHostPort({ host, port: listen.port }) : address;
  };
  return {
    'peer.advertise': peer,
    'redirect.advertise': raw['redirect.advertise'] ?? reachable(raw['redirect.address']),
    'api.advertise': raw['api.advertise'] ?? reachable(raw['api.address']),
    'grpc.advertise': raw['grpc.advertise'] ?? reachable(raw['grpc.address']),
  };
}

function peerAdvertise(raw: Given): string | undefined {
  if (raw['peer.advertise'] !== undefined) return raw['peer.advertise'];
  const own = raw['cluster.initialNodes'].map(parseNamedAddress).find((node) => node?.name === raw['node.name']);
  if (own !== undefined) return own.address;
  const listen = parseHostPort(raw['peer.address']);
  return listen === undefined || isWildcard(listen.host) ? undefined : raw['peer.address'];
}

function advertiseProblems(raw: Given): OptionProblem[] {
  if (peerAdvertise(raw) !== undefined) return [];
  const message = 'is required when peer.address listens on all interfaces and the node is not in cluster.initialNodes';
  return [{ option: 'peer.advertise', source: undefined, message }];
}

function membershipProblems(raw: Given): OptionProblem[] {
  const problems: OptionProblem[] = [];
  const nodes = raw['cluster.initialNodes'].flatMap((text) => parseNamedAddress(text) ?? []);
  const isInitialNode = nodes.some((node) => node.name === raw['node.name']);
  if (!isInitialNode && raw['cluster.join'].length === 0) {
    const message =
      `is required because ${JSON.stringify(raw['node.name'])} is not in cluster.initialNodes: list the peer ` +
      'addresses of existing members';
    problems.push({ option: 'cluster.join', source: undefined, message });
  }
  for (const field of ['name', 'address'] as const) {
    const twice = nodes.find((node, i) => nodes.findIndex((one) => one[field] === node[field]) < i);
    if (twice === undefined) continue;
    problems.push({
      option: 'cluster.initialNodes',
      source: undefined,
      message: `has a duplicate ${field}: ${twice[field]}`,
    });
  }
  return problems;
}

function tickProblems(raw: Given): OptionProblem[] {
  if (raw['raft.electionTicks'] > raw['raft.heartbeatTicks']) return [];
  const message =
    `must be greater than raft.heartbeatTicks (${raw['raft.heartbeatTicks']}), or followers will start elections ` +
    'against a healthy leader';
  return [{ option: 'raft.electionTicks', source: undefined, message }];
}

function livenessProblems(raw: Given): OptionProblem[] {
  const problems: OptionProblem[] = [];
  const order = ['ring.suspectAfterMs', 'ring.downAfterMs', 'ring.outAfterMs'] as const;
  order.forEach((option, i) => {
    const before = order[i - 1];
    if (before === undefined || raw[option] > raw[before]) return;
    problems.push({ option, source: undefined, message: `must be greater than ${before} (${raw[before]} ms)` });
  });
  return problems;
}

function flowProblems(raw: Given): OptionProblem[] {
  if ((raw['raft.maxUncommittedBytes'] ?? Infinity) >= (raw['raft.maxInflightBytes'] ?? 0)) return [];
  const message = 'must be at least raft.maxInflightBytes';
  return [{ option: 'raft.maxUncommittedBytes', source: undefined, message }];
}

function listenerProblems(raw: Given): OptionProblem[] {
  const problems: OptionProblem[] = [];
  listeners.forEach((option, i) => {
    const own = parseHostPort(raw[option] ?? '');
    const clash = listeners.slice(0, i).find((other) => {
      const before = parseHostPort(raw[other] ?? '');
      if (own === undefined || before === undefined || own.port === 0 || own.port !== before.port) return false;
      return own.host === before.host || isWildcard(own.host) || isWildcard(before.host);
    });
    if (clash !== undefined) problems.push({ option, source: undefined, message: `uses the same port as ${clash}` });
  });
  return problems;
}

function tlsProblems(raw: Given): OptionProblem[] {
  if (raw['auth.clientCaFile'] !== '' && raw['tls.peer.certFile'] === '') {
    const message =
      'requires tls.peer.{caFile,certFile,keyFile}, because the APIs then serve TLS with the node’s peer certificate';
    return [{ option: 'auth.clientCaFile', source: undefined, message }];
  }
  if (raw['tls.peer.allowedNames'].length > 0 && raw['tls.peer.certFile'] === '')
    return [
      { option: 'tls.peer.allowedNames', source: undefined, message: 'requires tls.peer.{caFile,certFile,keyFile}' },
    ];
  const missing = peerTls.filter((name) => raw[name] === '');
  if (missing.length === 0 || missing.length === peerTls.length) return [];
  const message = 'is required when any of tls.peer.{caFile,certFile,keyFile} is set';
  return missing.map((option) => ({ option, source: undefined, message }));
}

function apiTlsProblems(raw: Given): OptionProblem[] {
  const listener = apiTlsListeners.find((name) => raw[name] !== '');
  const given = apiTls.filter((name) => raw[name] !== '');
  if (listener === undefined) {
    const message =
      'has no effect without a TLS listener: set api.tlsAddress, grpc.tlsAddress, live.tlsAddress or resp.tlsAddress';
    return given.map((option) => ({ option, source: undefined, message }));
  }
  const missing = apiTls.filter((name) => raw[name] === '');
  return missing.map((option) => ({ option, source: undefined, message: `is required by ${listener}` }));
}

function objectStoreProblems(raw: Given): OptionProblem[] {
  if (bucketServiceOf(raw['objectStore.url']) !== undefined) return [];
  const message = `applies only when objectStore.url is ${bucketUrlForms}`;
  return bucketOnly.filter((name) => raw[name] !== '').map((option) => ({ option, source: undefined, message }));
}

/** The time for rows to reach the object store, plus the time for replaced objects to be deleted from it. */
const transitMs = (raw: Given): number =>
  raw['chunks.sealAfterMs'] + raw['chunks.gcMinAgeMs'] + (raw['backup.windowMs'] ?? 0);

function eraseWithin(raw: Given): Pick<FlatConfig, 'streams.eraseWithinMs' | 'backup.windowMs'> {
  const withinMs = raw['streams.eraseWithinMs'] ?? Math.max(eraseWithinMs, 2 * transitMs(raw));
  const spareMs = Math.max(0, Math.floor(withinMs / 2) - transitMs(raw));
  return {
    'streams.eraseWithinMs': withinMs,
    'backup.windowMs': raw['backup.windowMs'] ?? Math.min(windowMs, spareMs),
  };
}

function eraseProblems(raw: Given): OptionProblem[] {
  const [within, minMs] = [raw['streams.eraseWithinMs'], 2 * transitMs(raw)];
  if (within === undefined || within >= minMs) return [];
  const terms =
    (raw['backup.windowMs'] ?? 0) === 0
      ? 'chunks.sealAfterMs and chunks.gcMinAgeMs'
      : 'chunks.sealAfterMs, chunks.gcMinAgeMs and backup.windowMs';
  const message = `must be at least ${minMs} ms, twice the sum of ${terms}`;
  return [{ option: 'streams.eraseWithinMs', source: undefined, message }];
}

function backupProblems(raw: Given): OptionProblem[] {
  const { 'backup.url': url, 'objectStore.url': liveUrl, 'objectStore.endpoint': liveEndpoint } = raw;
  if (url === '') return [];
  const problem = (message: string): OptionProblem[] => [{ option: 'backup.url', source: undefined, message }];
  if (liveUrl === '') return problem('requires objectStore.url, from which backups are copied');
  const endpoint = raw['backup.endpoint'] || liveEndpoint;
  const isSame = isSameObjectStore({ url, endpoint }, { url: liveUrl, endpoint: liveEndpoint });
  return isSame ? problem('must differ from objectStore.url: use a second bucket') : [];
}

function hotLimitProblems(raw: Given): OptionProblem[] {
  const [limit, sealAfter] = [raw['chunks.maxHotBytes'], raw['chunks.sealAfterBytes']];
  if (limit === undefined || limit >= sealAfter) return [];
  const message = `must be at least chunks.sealAfterBytes (${sealAfter})`;
  return [{ option: 'chunks.maxHotBytes', source: undefined, message }];
}

function oidcProblems(raw: Given): OptionProblem[] {
  if (raw['oidc.issuer'] !== '')
    return oidcRequires
      .filter((name) => raw[name] === '')
      .map((option) => ({ option, source: undefined, message: 'is required by oidc.issuer' }));
  return raw['oidc.clientId'] === ''
    ? []
    : [{ option: 'oidc.issuer', source: undefined, message: 'is required by oidc.clientId' }];
}

function publicProviderProblems(raw: Given): OptionProblem[] {
  if (!publicIssuer.test(raw['oidc.issuer']) || raw['oidc.defaultRole'] === 'none') return [];
  if (raw['oidc.emailDomains'].length > 0) return [];
  const message = `is required by oidc.defaultRole, because anyone can create an account at ${raw['oidc.issuer']}`;
  return [{ option: 'oidc.emailDomains', source: undefined, message }];
}

/** Without tokens or client certificates every request is allowed, so the APIs must listen on a loopback address. */
function exposureProblems(raw: Given): OptionProblem[] {
  if (authentication.some((name) => raw[name] !== '')) return [];
  return apiListeners
    .flatMap((option) => {
      const address = raw[option] ?? '';
      return address === '' || isLoopback(parseHostPort(address)?.host ?? '') ? [] : [{ option, address }];
    })
    .map(({ option, address }) => ({
      option,
      source: undefined,
      message: `${address} is reachable from other machines without authentication: set auth.tokensFile, or listen on 127.0.0.1`,
    }));
}
