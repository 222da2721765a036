// SPDX-License-Identifier: Apache-2.0
// Fetches the CustomResourceDefinitions of cert-manager and the Prometheus operator. Our charts and our operator create
// custom resources that these CRDs define.
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { programs } from '../../harness/conda-package.ts';
import { runDownload } from '../../harness/download.ts';
import type { Json, Manifest } from './chart.ts';

const fetchLimitMs = 5 * 60_000;

/** The paths of the CRD files, keyed by Go module and version. */
const files: Readonly<Record<string, readonly string[]>> = {
  'github.com/cert-manager/cert-manager@v1.21.3': ['deploy/crds/cert-manager.io_certificates.yaml'],
  'github.com/prometheus-operator/prometheus-operator@v0.93.0': [
    'example/prometheus-operator-crd/monitoring.coreos.com_podmonitors.yaml',
    'example/prometheus-operator-crd/monitoring.coreos.com_prometheusrules.yaml',
    'example/prometheus-operator-crd/monitoring.coreos.com_servicemonitors.yaml',
  ],
};

export interface Crd extends Manifest {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string; readonly plural: string };
    readonly versions: readonly { readonly name: string; readonly schema: { readonly openAPIV3Schema: Json } }[];
  };
}

/** Returns the CRDs, or the reason why they are unavailable. Go caches the downloaded modules. */
export async function thirdPartyCrds(
  more: typeof files = {},
): Promise<{ readonly crds: readonly Crd[] } | { readonly missing: string }> {
  const all = { ...files, ...more };
  try {
    const directories = await Promise.all(Object.keys(all).map(moduleDirectory));
    const paths = Object.values(all).flatMap((names, i) => names.map((name) => join(directories[i] ?? '', name)));
    return { crds: paths.map((path) => parse(readFileSync(path, 'utf8')) as Crd) };
  } catch (error) {
    return { missing: `the Go modules of cert-manager and the Prometheus operator are missing: ${String(error)}` };
  }
}

/** Downloads a Go module once, and returns its directory. */
export async function moduleDirectory(module: string): Promise<string> {
  mkdirSync(programs, { recursive: true });
  const options = { cwd: programs, timeout: fetchLimitMs };
  const stdout = await runDownload('go', ['mod', 'download', '-json', module], options);
  return (JSON.parse(stdout) as { readonly Dir: string }).Dir;
}
