// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { programs } from '../../harness/conda-package.ts';
import { runDownload } from '../../harness/download.ts';
import type { Program } from '../../harness/helm.ts';
import type { Json } from './chart.ts';

const buildLimitMs = 10 * 60_000;
const version = 'v0.7.0';
/** The OpenAPI document is taken from the sources of this Kubernetes version. */
const kubernetesVersion = 'v1.34.4';

export interface Kubeconform {
  readonly path: string;
  /** Kubernetes schemas by name, such as `io.k8s.api.apps.v1.Deployment`. */
  readonly definitions: Readonly<Record<string, Json>>;
}

/** Uses Go to build kubeconform and to download the Kubernetes schemas. Both are cached. */
export async function findKubeconform(): Promise<Kubeconform | Extract<Program, { readonly missing: string }>> {
  try {
    const path = join(programs, 'bin', 'kubeconform');
    if (!existsSync(path)) {
      mkdirSync(join(programs, 'bin'), { recursive: true });
      const env = { ...process.env, GOBIN: join(programs, 'bin'), GOFLAGS: '' };
      await runDownload('go', ['install', `github.com/yannh/kubeconform/cmd/kubeconform@${version}`], {
        env,
        timeout: buildLimitMs,
      });
    }
    const module = ['mod', 'download', '-json', `k8s.io/kubernetes@${kubernetesVersion}`];
    const stdout = await runDownload('go', module, { cwd: programs, timeout: buildLimitMs });
    const { Dir } = JSON.parse(stdout) as { readonly Dir: string };
    const text = readFileSync(join(Dir, 'api', 'openapi-spec', 'swagger.json'), 'utf8');
    return { path, ...(JSON.parse(text) as Pick<Kubeconform, 'definitions'>) };
  } catch (error) {
    return { missing: `kubeconform could not be built, or its schemas could not be fetched: ${String(error)}` };
  }
}
