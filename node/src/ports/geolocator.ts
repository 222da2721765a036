// SPDX-License-Identifier: Apache-2.0

export interface Geolocator {
  /**
   * Returns the country of a client as an ISO 3166-1 alpha-2 code, or undefined if it is unknown. `forwardedFor` is the
   * X-Forwarded-For header, and `head` is the whole request head. Both are used only if the peer is a trusted proxy.
   */
  countryOf(peerAddress: string, forwardedFor: string, head: string): string | undefined;
}
