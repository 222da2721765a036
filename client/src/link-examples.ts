// SPDX-License-Identifier: Apache-2.0
/** The number of links that are shown before an action on many links. */
export const examplesMax = 5;
