// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { bundledWorkspaces } from './bill.ts';
import type { Bill } from './bill.ts';
import type { Component } from './component.ts';

const maxOutputBytes = 64 * 1024 * 1024;

/** Lists the runtime dependencies of the bundled workspaces, from the lock file. */
export function npmBill(root: string): Bill {
  const workspaces = [...new Set(Object.values(bundledWorkspaces).flat())];
  const args = [
    'sbom',
    '--sbom-format=cyclonedx',
    '--package-lock-only',
    ...workspaces.map((one) => `--workspace=${one}`),
  ];
  const output = execFileSync('npm', args, { cwd: root, encoding: 'utf8', maxBuffer: maxOutputBytes });
  const bill = withoutDevelopment(JSON.parse(output) as Bill);
  return { ...bill, components: bill.components.map(withWorkspaceName) };
}

/** npm names a workspace after its directory, such as `node`, which scanners mistake for the public package. */
function withWorkspaceName(component: Component): Component {
  const name = /^pkg:npm\/%40shortlink\/([^@]+)@/.exec(component.purl ?? '')?.[1];
  return name === undefined ? component : { ...component, name: `@shortlink/${name}` };
}

/**
 * Removes development dependencies. `--omit=dev` cannot be used: if one workspace needs a package at run time and
 * another needs it only for tests, that flag drops the package (npm/cli#7909).
 */
export function withoutDevelopment(bill: Bill): Bill {
  const components = bill.components.filter((one) => !isForDevelopment(one));
  const kept = new Set([bill.metadata.component, ...components].map((one) => one['bom-ref']));
  const dependencies = bill.dependencies
    .filter(({ ref }) => kept.has(ref))
    .map((one) => ({ ...one, dependsOn: one.dependsOn.filter((ref) => kept.has(ref)) }));
  return { ...bill, components, dependencies };
}

function isForDevelopment({ properties = [] }: Component): boolean {
  return properties.some(({ name }) => name === 'cdx:npm:package:development');
}
