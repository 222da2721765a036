// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';

/** The directory of third-party test data, which `make conformance-data` downloads. */
export const conformanceData =
  process.env['CONFORMANCE_DATA'] ?? join(import.meta.dirname, '..', '..', '..', '.data', 'conformance');
