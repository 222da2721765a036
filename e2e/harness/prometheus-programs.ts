// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { findOnPath, unpackPackage } from './debian-package.ts';

/** Paths of the programs of Prometheus. */
export interface PrometheusPrograms {
  readonly prometheus: string;
  readonly promtool: string;
}

export type Found = { readonly programs: PrometheusPrograms } | { readonly why: string };

/** Finds Prometheus: in the folder that PROMETHEUS names, on the PATH, or in the package of the Linux distribution. */
export async function findPrometheus(): Promise<Found> {
  const named = process.env['PROMETHEUS'];
  if (named !== undefined) return { programs: programsIn(named) };
  const [prometheus, promtool] = [findOnPath('prometheus'), findOnPath('promtool')];
  if (prometheus !== undefined && promtool !== undefined) return { programs: { prometheus, promtool } };
  const unpacked = await unpackPackage('prometheus');
  return 'why' in unpacked ? unpacked : { programs: programsIn(join(unpacked.folder, 'usr', 'bin')) };
}

function programsIn(folder: string): PrometheusPrograms {
  return { prometheus: join(folder, 'prometheus'), promtool: join(folder, 'promtool') };
}
