// SPDX-License-Identifier: Apache-2.0
import type { ErrorKind } from '@shortlink/common/errors.ts';
import type { RedirectRule } from '@shortlink/common/links/redirect-rules.ts';

/** The fields of a link that a ShortLink resource manages. An empty value means that the field is not set. */
export interface LinkFields {
  readonly url: string;
  readonly disabled: boolean;
  readonly title: string;
  readonly tags: readonly string[];
  readonly notes: string;
  readonly forwardQuery: boolean;
  readonly forwardPath: boolean;
  readonly urlTemplate: string;
  readonly rules: readonly RedirectRule[];
  readonly redirectStatus: number;
  // A resource that omits one of the following fields leaves it as it is.
  readonly cardTitle?: string;
  readonly cardDescription?: string;
  readonly cardImageUrl?: string;
  readonly externalId?: string;
  readonly reportClicks?: boolean;
}

export interface StoredLink extends LinkFields {
  /** Ends in `@DOMAIN` unless the link belongs to the default domain. */
  readonly code: string;
  /** Empty if the node does not know its public URL. */
  readonly shortUrl?: string;
  readonly creatorId: string;
  readonly revision: bigint;
  /** An administrator has blocked the link, so every change is rejected. */
  readonly blocked: boolean;
  /** A ban stops the link. Unless it is also blocked, it can still be changed. */
  readonly banned: boolean;
  /** The link was created to be disabled. It does not redirect, and the next update completes its creation. */
  readonly isPending: boolean;
  /** The link has expired, but can still be changed and deleted. Only `get` reports this. */
  readonly isExpired: boolean;
}

/** The link operations of one node. Calls throw LinkRejectedError, or ClusterError if a retry may succeed. */
export interface LinkApi {
  /** Returns undefined if the link does not exist or was deleted. */
  get(code: string, signal: AbortSignal): Promise<StoredLink | undefined>;
  /** Nodes cannot create a disabled link, so the result is pending if `fields.disabled` is set. */
  create(code: string, creatorId: string, fields: LinkFields, signal: AbortSignal): Promise<StoredLink>;
  /** Brings back the owner's link if a restore of the cluster moved it to the trash. Returns undefined otherwise. */
  recover(code: string, creatorId: string, signal: AbortSignal): Promise<StoredLink | undefined>;
  /** Changes the link, unless it has changed since it was read. */
  update(link: StoredLink, changes: Partial<LinkFields>, signal: AbortSignal): Promise<StoredLink>;
  /** Deletes the link, unless it has changed since it was read. */
  delete(link: StoredLink, signal: AbortSignal): Promise<void>;
}

/** The node rejected a request, and would reject the same request again. */
export class LinkRejectedError extends Error {
  override readonly name = 'LinkRejectedError';
  readonly kind: ErrorKind;

  constructor(kind: ErrorKind, message: string) {
    super(message);
    this.kind = kind;
  }
}
