// SPDX-License-Identifier: Apache-2.0
// Keeps the peer port closed. API tokens do not protect it: without mutual TLS, any host that reaches it can join the cluster.
import { formatHostPort, isLoopback, parseHostPort } from '@shortlink/common/config/host-port.ts';
import { environmentName, environmentPrefix } from '@shortlink/common/config/options.ts';
import { parseNamedAddress } from './addresses.ts';
import type { Config, RawConfig } from './options.ts';

const peerPort = 8083;

/**
 * A node's own configuration does not list the nodes that joined it later. Only a loopback address proves that none is on
 * another machine, and would be cut off by a listener on loopback.
 */
export function defaultPeerAddress(raw: RawConfig): string {
  const [first, ...others] = raw['cluster.initialNodes'];
  const isAlone = others.length === 0 && raw['cluster.join'].length === 0;
  const { host = '' } = parseHostPort(raw['peer.advertise'] ?? parseNamedAddress(first ?? '')?.address ?? '') ?? {};
  return formatHostPort({ host: isAlone && isLoopback(host) ? host : '0.0.0.0', port: peerPort });
}

/** Returns why a node must not listen for peers. */
export function openPeerPort({ peer, tls }: Pick<Config, 'peer' | 'tls'>): string | undefined {
  const { host = '', port = peerPort } = parseHostPort(peer.address) ?? {};
  if (isLoopback(host) || tls.peer.certFile !== '' || peer.allowPlaintext) return undefined;
  return (
    `peer.address: anyone who can reach ${peer.address} could join the cluster, and read and change its data. ` +
    `Set tls.peer.{caFile,certFile,keyFile}, or peer.address=127.0.0.1:${port} if the node has no peers on other machines. ` +
    `If only nodes can reach the port, set the environment variable ${environmentName(environmentPrefix, 'peer.allowPlaintext')}=true`
  );
}
