// SPDX-License-Identifier: Apache-2.0
// Names what clients show, and what the tokens file says of a token.
import type { Permission, Scope } from '@shortlink/api/permissions.ts';

export interface TokenEntry {
  /** `limited`: only what `grants` has. */
  readonly scope: Scope | 'limited';
  readonly grants?: readonly Permission[];
  /** SHA-256 of the token: the file does not give the token away. */
  readonly hash: Buffer;
  /** For people and for the log, which keeps it with what the token writes. */
  readonly name: string;
  /** What signed tokens belong to. Names may collide; this is the same only for lines with the same whole name. */
  readonly id: string;
}

export interface Credentials {
  /** The value of the header or metadata field `authorization`. */
  readonly authorization: string | undefined;
  /** The client presented a certificate that the configured CA has signed. */
  readonly hasClientCertificate: boolean;
}
