// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { releasedVersions } from '../tools/releases.ts';
import type { ReleasedVersion } from '../tools/releases.ts';

/** The only release whose programs are compared with the current ones. */
export const lastRelease: ReleasedVersion = defined(releasedVersions.at(-1), 'the last release');

/** The directory that has its interfaces, protobufs and results. */
export const lastRecord: string = join(import.meta.dirname, '..', lastRelease.replace(/\.\d+$/, ''));
