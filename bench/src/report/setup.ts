// SPDX-License-Identifier: Apache-2.0

/** Describes a build and its non-default settings, including the settings that nodes inherit from `env`. */
export function describeSetup(build: string, settings: readonly string[], env: NodeJS.ProcessEnv): string {
  const inherited = Object.keys(env).filter((name) => name.startsWith('SHORTLINK_'));
  const shown = [...settings, ...inherited.map((name) => `${name}=${env[name]}`)].map((setting) =>
    setting.replace(/^([^=]*(?:secret|token|password|key)[^=]*)=.*/is, '$1=…'),
  );
  return `${build}, default settings${shown.length === 0 ? '' : ` except ${shown.join(', ')}`}`;
}
