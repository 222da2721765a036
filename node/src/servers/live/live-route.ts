// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Permission } from '../auth/grants.ts';

/** A request whose client has a token that counts. */
export interface LiveRequest {
  readonly message: IncomingMessage;
  readonly response: ServerResponse;
  /** As it was sent, percent-encoded. */
  readonly path: string;
  /** The same, without the question mark. */
  readonly query: string;
  /** To be called before anything is looked up. Returns the client. @throws ServiceError forbidden when the client may not do all of this */
  readonly demand: (...rights: readonly Permission[]) => Caller;
  /** Returns whether the client may still do what was demanded: a token can be taken back while an answer goes on. */
  readonly isAllowed: () => boolean;
}

/** A path, or all paths below one, of the listener `live`. */
export interface LiveRoute {
  readonly owns: (path: string) => boolean;
  readonly methods: readonly string[];
  /** Answers the request. What it throws before the answer begins becomes the answer. */
  readonly handle: (request: LiveRequest) => Promise<void>;
  /** Ends the answers that go on for ever, and those that come later. */
  readonly drain: () => void;
}
