// SPDX-License-Identifier: Apache-2.0
// Configures the gRPC connections between nodes: keepalive pings, message sizes and mutual TLS.
import { Client, credentials, experimental, ServerCredentials } from '@grpc/grpc-js';
import type { ChannelCredentials, ChannelOptions, ServerOptions } from '@grpc/grpc-js';
import { limits } from '@shortlink/common/limits.ts';
import type { PeerCertificates } from './peer-certificates.ts';
import { flowControlWindowBytes } from './server-window.ts';

/**
 * The interval between keepalive pings. A peer that does not acknowledge one within `keepaliveTimeoutMs` counts as
 * disconnected.
 */
const keepaliveTimeMs = 5000;
const keepaliveTimeoutMs = 5000;
/** The maximum gRPC message size: the largest frame plus room for its envelope fields. */
const messageMaxBytes = limits.peerFrameMaxBytes + 64 * 1024;
const callsPerConnectionMax = 256;

const channelOptions: ChannelOptions = {
  'grpc.keepalive_time_ms': keepaliveTimeMs,
  'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
  'grpc.keepalive_permit_without_calls': 1,
  'grpc.max_receive_message_length': messageMaxBytes,
  'grpc.max_send_message_length': messageMaxBytes,
  'grpc-node.flow_control_window': flowControlWindowBytes,
  // gRPC's built-in retries would copy every message into a buffer. Raft resends lost messages itself.
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.service_config_disable_resolution': 1,
  // Ignore any HTTP proxy that is configured in the environment.
  'grpc.enable_http_proxy': 0,
  // Each channel has its own connection and its own backoff.
  'grpc.use_local_subchannel_pool': 1,
};

export const serverOptions: ServerOptions = {
  'grpc.keepalive_time_ms': keepaliveTimeMs,
  'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
  'grpc.max_receive_message_length': messageMaxBytes,
  'grpc.max_send_message_length': messageMaxBytes,
  'grpc.max_concurrent_streams': callsPerConnectionMax,
  'grpc.enable_channelz': 0,
};

export function serverCredentials(certificates: PeerCertificates | undefined): ServerCredentials {
  if (certificates === undefined) return ServerCredentials.createInsecure();
  return experimental.createCertificateProviderServerCredentials(certificates, certificates, true);
}

/** Creates channels to peers. Each channel has its own connection, which is opened by its first call. */
export class Channels {
  readonly #certificates: PeerCertificates | undefined;

  constructor(certificates: PeerCertificates | undefined) {
    this.#certificates = certificates;
  }

  open(address: string): Client {
    return new Client(address, this.#credentials(), channelOptions);
  }

  #credentials(): ChannelCredentials {
    if (this.#certificates === undefined) return credentials.createInsecure();
    const { ca, cert, key } = this.#certificates.current;
    return credentials.createSsl(ca, key, cert);
  }
}
