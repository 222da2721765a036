// SPDX-License-Identifier: Apache-2.0
import { roles } from '@shortlink/common/people/roles.ts';
import type { runCli } from '../../node/src/cli/testing/fake-io.ts';
import type { IdentityProvider } from './identity-provider.ts';

export const rootToken = 'admin-token';

/** The node options that a history can change. */
export interface Settings {
  readonly publicUrl: string;
  /** The name of the identity provider. */
  readonly provider: string;
}

export const firstSettings: Settings = { publicUrl: 'https://go.example', provider: 'first' };

/** A cluster on loopback ports, with its clock, its identity provider and the CLI of its release. */
export interface Driver extends AsyncDisposable {
  readonly level: number;
  readonly provider: IdentityProvider;
  readonly runCli: typeof runCli;
  /** The origins of the HTTP APIs, which serve requests in turn. */
  readonly apis: readonly string[];
  readonly redirects: string;
  /** The origin of the live listener, if there is one. */
  readonly live?: string;
  nowMs(): number;
  advance(durationMs: number): Promise<void>;
  restart(settings: Settings): Promise<void>;
  /** Waits until the nodes have recorded the host of their public URL, and returns their new log lines. */
  recordPublicHost(): Promise<string>;
  /** Whether a proxy may request a certificate for the host. */
  hasCertificate(host: string): Promise<boolean>;
  /** Moves the cluster to a later release or feature level. It is undefined if there is none. */
  readonly upgrade: (() => Promise<void>) | undefined;
}

export function nodeOptions(settings: Settings, provider: IdentityProvider): Readonly<Record<string, string>> {
  return {
    'links.publicUrl': settings.publicUrl,
    'api.publicUrl': 'http://127.0.0.1',
    'oidc.issuer': `${provider.origin}/${settings.provider}`,
    'auth.invitations': 'true',
    'oidc.clientId': 'shortlink',
    'oidc.roles': roles.map((role) => `${role}s=${role}`).join(),
    'events.keepDays': '30',
    'webhooks.allowedNetworks': '127.0.0.1',
    // The checks visit every link, and when those visits appear in statistics would depend on timing.
    'clicks.ignoreNetworks': '127.0.0.1',
  };
}
