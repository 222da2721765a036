// SPDX-License-Identifier: Apache-2.0
// Creates a server for each port of the HTTP and gRPC APIs, including the dedicated TLS ports.
import { X509Certificate } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { assert } from '@shortlink/common/assert.ts';
import { apiAddresses } from './config/api-addresses.ts';
import type { ApiAddress } from './config/api-addresses.ts';
import { liveAddresses } from './config/live-addresses.ts';
import type { Config } from './config/options.ts';
import { GrpcServer } from './servers/grpc/grpc-server.ts';
import type { GrpcServerOptions } from './servers/grpc/grpc-server.ts';
import { ApiServer } from './servers/http/api-server.ts';
import type { ApiServerOptions } from './servers/http/api-server.ts';
import { compatibleApis } from './servers/http/compatibility/compatible-apis.ts';
import type { LiveTarget } from './servers/http/store/live-location.ts';
import type { ClientAccess } from './threads/gateway/client-access.ts';

export interface ListeningApi extends ApiAddress {
  readonly server: ApiServer | GrpcServer;
}

/** Creates the servers without starting to listen. New connections always use the most recently loaded certificate. */
export function newApiServers(
  config: Pick<Config, 'api' | 'grpc' | 'live'>,
  access: Pick<ClientAccess, 'certificate' | 'tlsCertificate'>,
  options: Omit<ApiServerOptions & GrpcServerOptions, 'tls' | 'live' | 'origins' | 'compatibility'>,
): readonly ListeningApi[] {
  const reportExpiry = ({ cert }: SecureContextOptions): void => {
    if (cert === undefined || Array.isArray(cert)) return;
    const seconds = new X509Certificate(cert).validToDate.getTime() / 1000;
    options.metrics.set('shortlink_node_api_certificate_expiry_timestamp_seconds', seconds);
  };
  reportExpiry(access.tlsCertificate?.tls ?? {});
  access.tlsCertificate?.onChange(reportExpiry);
  return apiAddresses(config).map((one) => {
    const certificate = one.isTls ? access.tlsCertificate : access.certificate;
    assert(!one.isTls || certificate !== undefined, 'option validation guarantees that a TLS port has a certificate');
    const live = liveTarget(config, { isTls: one.isTls, hasCertificate: access.certificate !== undefined });
    const compatibility = compatibleApis(config.api.compatibility);
    const all = { ...options, live, compatibility, origins: config.live.origins, tls: certificate?.tls };
    const server = one.kind === 'api' ? new ApiServer(all) : new GrpcServer(all);
    certificate?.onChange((next) => server.useCertificate(next));
    return { ...one, server };
  });
}

interface ApiPort {
  readonly isTls: boolean;
  /** Whether the regular ports, and not just the dedicated TLS ports, use a certificate. */
  readonly hasCertificate: boolean;
}

/**
 * Chooses the live port to which an HTTP API port redirects its clients. TLS clients are never redirected to a
 * plaintext port.
 */
function liveTarget(config: Pick<Config, 'live'>, { isTls, hasCertificate }: ApiPort): LiveTarget | undefined {
  const ports = liveAddresses(config).map((one) => ({
    isSameKind: one.isTls === isTls,
    isTls: one.isTls || hasCertificate,
    port: one.address.port,
    publicUrl: URL.parse(config.live.publicUrl)?.href,
  }));
  return (
    ports.find(({ isSameKind }) => isSameKind) ??
    ports.find((one) => one.isTls || !isTls || one.publicUrl !== undefined)
  );
}
