// SPDX-License-Identifier: Apache-2.0
import fs from 'node:fs';
import { join } from 'node:path';
import { buildVersion } from '@shortlink/common/version.ts';
import { build } from 'rolldown';
import { licensesOf } from '../image/licenses.ts';

const versionModule = 'operator/src/cli/output/version.ts';

/**
 * Bundles the plugin and its dependencies into one file.
 * @returns the license texts of the bundled dependencies
 */
export async function bundlePlugin(root: string, file: string): Promise<string> {
  const version = JSON.stringify(buildVersion(fs, root));
  const { output } = await build({
    cwd: root,
    input: 'operator/src/kubectl-shortlink.ts',
    platform: 'node',
    output: { file, format: 'esm', codeSplitting: false },
    plugins: [
      {
        // Inline the version. The real module reads it from a checkout, which an installed plugin does not have.
        name: 'version',
        load: (id) => (id === join(root, versionModule) ? `export const version = ${version};` : undefined),
      },
    ],
  });
  return licensesOf(output[0].moduleIds);
}
