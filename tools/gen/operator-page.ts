// SPDX-License-Identifier: Apache-2.0
import type { OptionSpec } from '@shortlink/common/config/option-values.ts';
import { operatorOptions, variableOf } from '../../operator/src/options.ts';
import { clusterPermissions, leasePermissions, machinePermissions } from '../../operator/src/rbac/permissions.ts';
import type { Permission } from '../../operator/src/rbac/permissions.ts';
import { code, page, table } from './base/markdown.ts';
import { optionTable } from './base/option-table.ts';

const intro = `The operator reads its options from flags (\`--log.level debug\`), which take precedence over environment variables
(\`SHORTLINK_OPERATOR_LOG_LEVEL=debug\`). The Helm chart sets them from its
[values](../../charts/shortlink-operator/README.md).`;

const permissionsIntro = `The chart's RBAC roles are generated from these tables, and tests run the operator with exactly these permissions.`;

export function operatorPage(): string {
  return page('Operator', 'operator/src/options.ts and operator/src/rbac/permissions.ts', [
    intro,
    '## Options',
    optionTable(Object.entries<OptionSpec>(operatorOptions), variableOf),
    '## Permissions',
    permissionsIntro,
    section('In watched namespaces', clusterPermissions),
    section('Cluster-wide, unless `watch.machines` is off', machinePermissions),
    section('In its own namespace', leasePermissions),
  ]);
}

function section(title: string, permissions: readonly Permission[]): string {
  const rows = permissions.map(({ resource, subresource, verbs, ofLease, reason }) => {
    const group = resource.apiVersion.includes('/') ? (resource.apiVersion.split('/')[0] ?? '') : '';
    const name = `${resource.plural}${subresource === undefined ? '' : `/${subresource}`}`;
    return [
      code(name),
      code(group),
      verbs.join(', '),
      ofLease === true ? `${reason} Restricted to this object.` : reason,
    ];
  });
  return `### ${title}\n\n${table(['resource', 'API group', 'verbs', 'purpose'], rows)}`;
}
