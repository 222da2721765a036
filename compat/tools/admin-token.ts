// SPDX-License-Identifier: Apache-2.0

/**
 * Nodes on recorded volumes require this token, which enables authentication so that they also verify signed tokens.
 * Other test nodes ignore it.
 */
export const adminToken = 'admin-token-of-the-compatibility-tests';

export const asAdmin = { authorization: `Bearer ${adminToken}` } as const;
