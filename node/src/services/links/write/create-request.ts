// SPDX-License-Identifier: Apache-2.0
// The forms that a request to create a link takes before and after validation, and its outcome.
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { WithActors } from '../../../core/statemachine/commands/base/actors.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { Caller } from '../../shared/dependencies.ts';
import type { NewLink } from '../fields/link-fields.ts';
import type { SavedLink } from './link-warnings.ts';
import type { CheckedLink } from './new-links.ts';

/** A request to create one link, alone or as a row of a batch. */
export interface CreateRequest {
  readonly link: NewLink;
  /**
   * The client's idempotency key. If undefined, a key is generated, which protects only the retries within this call.
   */
  readonly idempotencyKey: string | undefined;
  readonly near?: string | undefined;
  /** The link's index in the client's batch. Undefined for a single create. */
  readonly row?: number | undefined;
  readonly actor?: Caller | undefined;
  /** Set once `link` has the hash of this password instead. Only the password can be compared with another hash. */
  readonly password?: string | undefined;
}

export type CreateOutcome =
  | { readonly ok: true; readonly link: SavedLink }
  | { readonly ok: false; readonly error: ServiceError };

/** Called once per request, with the request's index and outcome. */
export type Settle = (index: number, outcome: CreateOutcome) => void;

export interface CreateCall {
  readonly options: CallOptions;
  readonly settle: Settle;
}

export interface IndexedLink {
  /** The index of the request, for `settle`. */
  readonly index: number;
  readonly link: CheckedLink;
  readonly actor: Caller | undefined;
}

export interface LinkWithCommand extends IndexedLink {
  readonly command: CreateLink & WithActors;
  readonly password?: CreateRequest['password'];
}

/** A link without its own command shares a `createLinks` command with others. */
export type CheckedRequest = IndexedLink | LinkWithCommand;
