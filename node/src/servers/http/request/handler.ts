// SPDX-License-Identifier: Apache-2.0
// The contract between the API server and the functions that implement its operations.
import type { IncomingMessage } from 'node:http';
import type { InputOf, Operations, OutputOf } from '@shortlink/api/operation.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { FilterOptions } from '../../../services/links/fields/link-filters.ts';
import type { MutationOptions, QueryOptions } from '../../../services/shared/dependencies.ts';
import type { Principal } from '../../auth/principals.ts';

/** The deadline, the caller and the request headers, in the form that services accept. */
export interface RequestOptions extends MutationOptions, QueryOptions, FilterOptions {
  readonly ifRevision: Revision | undefined;
  /**
   * If set, the caller may access only the links with this creator ID. Every handler that touches links must enforce
   * this restriction.
   */
  readonly ifCreator: string | undefined;
}

/**
 * Tells the audit log what an administrative request changes: a target such as `key:ID`, and what it gains or loses.
 * Later calls replace the target and add details. Call it before the write where possible, because a request that times
 * out may still take effect. `isRepeat` omits the event of a later page that changed nothing.
 */
export type DescribeChange = (target: string, details?: EventDetails, options?: { readonly isRepeat: boolean }) => void;

/** The parts of a request that a handler may read. */
export type RequestMessage = Pick<IncomingMessage, 'headers' | 'socket' | 'url'>;

export interface Context {
  readonly options: RequestOptions;
  /** Starts a new deadline, for a later page of a download or for the work that follows a wait for a third party. */
  readonly newDeadline: () => CallOptions;
  /** Undefined for public operations. */
  readonly principal: Principal | undefined;
  readonly message: RequestMessage;
  /** The body before parsing. */
  readonly bodyText: string;
  /** Reserves memory for objects that the handler builds from the body. @throws ServiceError overloaded or tooLarge */
  readonly reserveValues: (bytes: number) => Promise<void> | undefined;
  /** Adds a header to a successful response. */
  readonly setHeader: (name: string, value: string) => void;
  readonly describeChange: DescribeChange;
}

/** A response body that is already serialized: JSON, unless the handler sets another content type. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * A response body that is sent piece by piece, after the request's deadline. The handler sets the content type, and
 * gives each piece its own deadline. If a piece fails, the connection is closed without ending the response.
 */
export class StreamedText {
  readonly pieces: AsyncIterable<string>;

  constructor(pieces: AsyncIterable<string>) {
    this.pieces = pieces;
  }
}

/** A response with its own status or format. `headers` sets the content type, unless the body is JSON text. */
export class RawResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly text: string | undefined;
  readonly bytes: Uint8Array | undefined;
  /** The cause of an error page, for the request log. */
  readonly failure: ServiceError | undefined;

  constructor(status: number, headers: RawResponse['headers'], body?: string | Uint8Array, failure?: ServiceError) {
    this.status = status;
    this.headers = headers;
    this.text = typeof body === 'string' ? body : undefined;
    this.bytes = typeof body === 'string' ? undefined : body;
    this.failure = failure;
  }
}

/** One function per operation. It receives validated, authorized input, and returns the body or throws a ServiceError. */
export type Handlers<Table extends Operations> = {
  readonly [Id in keyof Table]: (
    input: InputOf<Table[Id]>,
    context: Context,
  ) => Promise<OutputOf<Table[Id]> | JsonText | StreamedText | RawResponse>;
};
