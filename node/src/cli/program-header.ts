// SPDX-License-Identifier: Apache-2.0
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { version } from '../telemetry/version.ts';

export const programHeader: Omit<Program, 'commands'> = {
  name: 'shortlink',
  version,
  headline: 'shortlink — a self-hosted, highly available URL shortener.',
};
