// SPDX-License-Identifier: Apache-2.0
import { connect, ShortlinkError } from '@shortlink/client';

/** The API is next to the console, under the same path prefix. */
export const { api } = connect({ nodes: [new URL('..', location.href).href], session: true });

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ShortlinkError && error.status === status;
}
