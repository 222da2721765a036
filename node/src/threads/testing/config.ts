// SPDX-License-Identifier: Apache-2.0
import { formatProblem } from '@shortlink/common/config/options.ts';
import { loadConfig } from '../../config/load.ts';
import type { Config, FlatConfig } from '../../config/options.ts';

/**
 * Returns a node configuration with these options.
 * @throws Error that lists every configuration problem
 */
export function configWith(options: Partial<Record<keyof FlatConfig, string | number>>): Config {
  const needed = { 'node.name': 'a', 'data.dir': '/data', 'cluster.initialNodes': 'a=127.0.0.1:8083' };
  const argv = Object.entries({ ...needed, ...options }).map(([name, value]) => `--${name}=${value}`);
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.config;
}
