// SPDX-License-Identifier: Apache-2.0

/** Extracts the cause from a grpc-js message. Timestamps are omitted, so that a repeated failure has the same text. */
export function connectionFailure(message: string): string {
  const cause = /Last error: (?:Error: )?(.*?)\s*\. Resolution note/s.exec(message)?.[1] ?? message;
  // With TLS 1.3, a server rejects a client certificate only after the client has completed its handshake.
  return cause.startsWith('Failed to connect (')
    ? 'the peer closed the connection; with TLS, it probably does not trust the certificate of this node'
    : cause.replace(/\s*\(\d{4}-[\d-]+T[\d:.]+Z\)/, '');
}
