// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { findOnPath, unpackPackage } from './debian-package.ts';

/** Paths of the Prometheus executables. */
export interface PrometheusPrograms {
  readonly prometheus: string;
  readonly promtool: string;
}

export type Found = { readonly programs: PrometheusPrograms } | { readonly why: string };

/**
 * Looks for Prometheus in the $PROMETHEUS directory or on the PATH. If it is not found, downloads the Linux
 * distribution's package.
 */
export async function findPrometheus(): Promise<Found> {
  const named = process.env['PROMETHEUS'];
  if (named !== undefined) return { programs: programsIn(named) };
  const [prometheus, promtool] = [findOnPath('prometheus'), findOnPath('promtool')];
  if (prometheus !== undefined && promtool !== undefined) return { programs: { prometheus, promtool } };
  const unpacked = await unpackPackage('prometheus');
  return 'why' in unpacked ? unpacked : { programs: programsIn(join(unpacked.folder, 'usr', 'bin')) };
}

function programsIn(directory: string): PrometheusPrograms {
  return { prometheus: join(directory, 'prometheus'), promtool: join(directory, 'promtool') };
}
