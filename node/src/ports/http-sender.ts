// SPDX-License-Identifier: Apache-2.0
// Sends HTTP requests to URLs that users supply. Implementations connect only to allowed addresses, follow no
// redirects, and discard response bodies unless the request has `read`.

export interface OutboundRequest {
  readonly method: 'GET' | 'POST';
  /** An http or https URL. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  /** Covers everything from name resolution to the response headers. */
  readonly timeoutMs: number;
  /** Reads the body of a 200 response of this type, until it ends, reaches `maxBytes` or the timeout expires. */
  readonly read?: { readonly contentType: RegExp; readonly maxBytes: number } | undefined;
}

export interface SendFailure {
  readonly kind: 'forbiddenAddress' | 'unknownHost' | 'resolverFailed' | 'timeout' | 'connectionFailed';
  readonly message: string;
}

export interface Content {
  /** The `Content-Type` header. */
  readonly type: string;
  /** The body or its beginning, without gzip or deflate compression. */
  readonly bytes: Uint8Array;
}

export interface SendResponse {
  readonly kind: 'response';
  readonly status: number;
  readonly location?: string | undefined;
  /** The delay that `Retry-After` requests. It is not bounded. */
  readonly retryAfterMs?: number | undefined;
  readonly setCookies?: readonly string[] | undefined;
  readonly content?: Content | undefined;
}

export type SendResult = SendResponse | SendFailure;

export interface HttpSender {
  /** Never rejects. */
  send(request: OutboundRequest): Promise<SendResult>;
  /** Aborts pending requests and closes idle connections. */
  close(): void;
}
