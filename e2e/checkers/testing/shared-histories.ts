// SPDX-License-Identifier: Apache-2.0
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { conformanceData } from '@shortlink/common/testing/conformance-data.ts';

/** The directory of third-party published histories, which is outside the repository. */
export const historiesDirectory = join(conformanceData, 'linearizability');
export const hasPublishedHistories = existsSync(historiesDirectory);

export function readPublishedHistory(name: string): string {
  return readFileSync(join(historiesDirectory, name), 'utf8');
}
