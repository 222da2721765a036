// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Permission } from '@shortlink/api/permissions.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { RequestBody } from '../shared/request-body.ts';

/** An authenticated request. */
export interface LiveRequest {
  readonly message: IncomingMessage;
  readonly body: RequestBody;
  readonly response: ServerResponse;
  /** The path, still percent-encoded. */
  readonly path: string;
  /** The raw query string, without the question mark. */
  readonly query: string;
  /** Checks permissions and returns the caller. Call it before any lookup. @throws ServiceError forbidden */
  readonly demand: (...permissions: readonly Permission[]) => Caller;
  /** Reports an error that the route responds to itself, for the request log. */
  readonly onFailure: (error: ServiceError) => void;
  /** Rechecks the permissions passed to `demand`, because a token can expire or be revoked during a response. */
  readonly isAllowed: () => boolean;
}

/** A path or path prefix on the live port. */
export interface LiveRoute {
  /** Names the route in the request log. */
  readonly name: string;
  /** Returns true if a GET with this query reads stored data and then ends, instead of waiting for changes. */
  readonly isFiniteRead?: (query: string) => boolean;
  readonly owns: (path: string) => boolean;
  readonly methods: readonly string[];
  /** Handles the request. An error thrown before the headers are sent becomes the response. */
  readonly handle: (request: LiveRequest) => Promise<void>;
  /** Ends current and future long-lived responses, for a graceful shutdown. */
  readonly drain: () => void;
}
