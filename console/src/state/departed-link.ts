// SPDX-License-Identifier: Apache-2.0
import { Store } from './store.ts';

/** The code of the link that this tab has deleted or transferred last, and that a list may therefore no longer show. */
export const departedLink = new Store('');
