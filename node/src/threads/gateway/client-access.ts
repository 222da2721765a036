// SPDX-License-Identifier: Apache-2.0
// Loads the tokens and certificates that authenticate API clients (`auth.*`), and reloads them when their files change.
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import type { Logger } from 'pino';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { openTokenKey } from '../../adapters/system/token-key.ts';
import { WatchedFiles } from '../../adapters/system/watched-files.ts';
import type { WatchedFileEvents } from '../../adapters/system/watched-files.ts';
import type { Config } from '../../config/options.ts';
import { newAuthenticator } from '../../servers/auth/authenticator.ts';
import type { Authenticator } from '../../servers/auth/authenticator.ts';
import type { TokenEntry } from '../../servers/auth/credentials.ts';
import type { StoredCredentials } from '../../servers/auth/principal-resolver.ts';
import type { SignedTokens } from '../../servers/auth/principals.ts';
import { TokenKeys } from '../../servers/auth/token-keys.ts';
import { parseAdminToken, parseTokens } from '../../servers/auth/tokens-file.ts';
import type { SingleSignOn } from '../../servers/http/access/sign-in-handlers.ts';
import { parseSignatures } from '../../servers/http/compatibility/yourls-signatures.ts';
import { watchTls } from '../shared/tls-files.ts';
import type { Services } from './services.ts';
import { singleSignOnOf } from './single-sign-on.ts';

/** The certificate that a listener presents to clients. It is reloaded when its files change. */
export interface ServerCertificate {
  /** The TLS options with the current certificate. */
  readonly tls: TlsOptions;
  /** Calls `listener` each time the certificate is reloaded. */
  onChange(listener: (certificate: SecureContextOptions) => void): void;
  stop(): void;
}

/** The authenticator for API clients, and the certificates that the API servers present. */
export interface ClientAccess {
  readonly authenticator: Authenticator;
  readonly signed: SignedTokens;
  readonly singleSignOn: SingleSignOn | undefined;
  readonly yourlsSignatures?: WatchedFiles<readonly string[]> | undefined;
  /** The certificate for `api.address` and `grpc.address`; undefined if they use plaintext. */
  readonly certificate: ServerCertificate | undefined;
  /** The certificate for `api.tlsAddress` and `grpc.tlsAddress`; undefined if those are not configured. */
  readonly tlsCertificate: ServerCertificate | undefined;
  /** Connects authentication to the cluster, which holds signing keys, API keys and sessions. */
  attach(services: Pick<Services, 'apiKeys' | 'users' | 'sessions' | 'teams' | 'onMap'>): void;
  stop(): void;
}

const noTokens: readonly TokenEntry[] = [];

/** @throws Error if a token or certificate file cannot be loaded */
export function openClientAccess(config: Config, logger: Logger): ClientAccess {
  const tokens = watchTokens(config, {
    onWarning: (message) => logger.warn({}, message),
    onChange: (entries) => logger.info({ tokens: entries.length }, 'reloaded API tokens'),
    onError: (error) => logger.error({ err: error }, 'cannot reload API tokens; keeping the previous tokens'),
  });
  const { auth, tls } = config;
  const acceptsCertificates = auth.clientCaFile !== '';
  const watchCertificate = ({ certFile: cert, keyFile: key }: CertificateFiles): ServerCertificate =>
    acceptsCertificates
      ? watchServerCertificate({ ca: auth.clientCaFile, cert, key }, logger)
      : watchServerCertificate({ cert, key }, logger);
  const certificate = acceptsCertificates ? watchCertificate(tls.peer) : undefined;
  const tlsCertificate = tls.api.certFile === '' ? undefined : watchCertificate(tls.api);
  const signed = { keys: new TokenKeys(() => openTokenKey(config.data.dir)), clock: systemClock };
  const yourlsSignatures = watchSignatures(auth.yourlsSignaturesFile, logger);
  let stored: StoredCredentials | undefined;
  return {
    authenticator: newAuthenticator(
      tokens === undefined && config.oidc.issuer === '' ? undefined : () => tokens?.value ?? noTokens,
      acceptsCertificates,
      signed,
      () => stored,
    ),
    signed,
    singleSignOn: singleSignOnOf(config, logger),
    yourlsSignatures,
    certificate,
    tlsCertificate,
    attach: (services) => {
      stored = services;
      services.onMap((map) => signed.keys.useMap(map));
    },
    stop: () => {
      tokens?.stop();
      yourlsSignatures?.stop();
      certificate?.stop();
      tlsCertificate?.stop();
    },
  };
}

function watchSignatures(path: string, logger: Logger): WatchedFiles<readonly string[]> | undefined {
  if (path === '') return undefined;
  const parse = ([bytes]: readonly (Buffer | undefined)[]): readonly string[] => {
    if (bytes === undefined) throw new Error(`YOURLS signatures file ${path} not found`);
    return parseSignatures(decodeText(bytes));
  };
  return new WatchedFiles([path], parse, {
    onChange: (keys) => logger.info({ signatures: keys.length }, 'reloaded YOURLS signatures'),
    onError: (error) => logger.error({ err: error }, 'cannot reload YOURLS signatures; keeping the previous ones'),
  });
}

interface CertificateFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

/**
 * Loads and watches a server certificate. If `ca` is given, clients may authenticate with a certificate issued by that
 * CA instead of a token.
 */
function watchServerCertificate<P extends 'ca' | 'cert' | 'key'>(
  files: Readonly<Record<P, string>>,
  logger: Logger,
): ServerCertificate {
  const listeners: ((certificate: SecureContextOptions) => void)[] = [];
  const watched = watchTls(files, {
    onChange: (certificate) => {
      logger.info({}, 'reloaded the API certificate');
      for (const listener of listeners) listener(certificate);
    },
    onError: (error) =>
      logger.error({ err: error }, 'cannot reload API certificates; keeping the previous certificates'),
    onProblem: (flaw) => logger.error({ err: flaw }, 'API connections may fail because of a certificate problem'),
    allowEmptyCa: true,
  });
  // A client may send a token instead, so the server requests a client certificate but does not require one.
  const clientCertificateOptions = 'ca' in files ? { requestCert: true, rejectUnauthorized: false } : {};
  return {
    get tls() {
      return { ...watched.value, ...clientCertificateOptions };
    },
    onChange: (listener) => void listeners.push(listener),
    stop: () => watched.stop(),
  };
}

/**
 * Loads and watches `auth.tokensFile` and `auth.adminTokenFile`. Returns undefined if neither is configured. The tokens
 * file may be missing if an admin token is configured.
 */
function watchTokens(
  { auth: { tokensFile, adminTokenFile } }: Config,
  events: WatchedFileEvents<readonly TokenEntry[]> & { readonly onWarning: (message: string) => void },
): WatchedFiles<readonly TokenEntry[]> | undefined {
  const sources = [
    {
      path: tokensFile,
      parse: (text: string) => parseTokens(text, events.onWarning),
      isOptional: adminTokenFile !== '',
    },
    { path: adminTokenFile, parse: (text: string) => [parseAdminToken(text)], isOptional: false },
  ].filter(({ path }) => path !== '');
  if (sources.length === 0) return undefined;
  const parse = (contents: readonly (Buffer | undefined)[]): readonly TokenEntry[] =>
    sources.flatMap((source, i) => {
      const bytes = contents[i];
      if (bytes !== undefined) return source.parse(decodeText(bytes));
      if (source.isOptional) return [];
      throw new Error(`API tokens file ${source.path} not found`);
    });
  return new WatchedFiles(
    sources.map(({ path }) => path),
    parse,
    events,
  );
}
