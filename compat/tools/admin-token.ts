// SPDX-License-Identifier: Apache-2.0

/**
 * The admin token for the nodes that run on recorded volumes. Configuring an admin token enables authentication, so
 * these nodes also verify signed tokens. Other test nodes ignore the admin token.
 */
export const adminToken = 'admin-token-of-the-compatibility-tests';

export const asAdmin = { authorization: `Bearer ${adminToken}` } as const;
