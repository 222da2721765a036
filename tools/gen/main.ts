// SPDX-License-Identifier: Apache-2.0
// Writes the generated files. With --check, writes nothing and reports the files that are out of date.
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { apiClientFiles } from './api-client.ts';
import { generateProto, orphanFiles, staleFiles, writeFiles } from './base/generated.ts';
import type { Generated } from './base/generated.ts';
import { booleanOptionsFile } from './boolean-options.ts';
import { cardFetchersFile } from './card-fetchers.ts';
import { chartCrds } from './chart-crd.ts';
import { chartReadme } from './chart-readme.ts';
import { chartRules } from './chart-rules.ts';
import { chartSchema } from './chart-schema.ts';
import { chartTexts } from './chart-texts.ts';
import { cliPage, pluginPage } from './cli-page.ts';
import { clientCopy } from './client-copy.ts';
import { clusterPage } from './cluster-page.ts';
import { conditionsPage } from './conditions-page.ts';
import { configurationPage } from './configuration-page.ts';
import { crdSchemaFile } from './crd-schema.ts';
import { keyCrdPath, linkCrdPath, readCrd, readSchema } from './crd-source.ts';
import { crdTypesFile } from './crd-types.ts';
import { clusterDashboard } from './dashboards/cluster-dashboard.ts';
import { dashboardFile } from './dashboards/dashboard.ts';
import { nodeDashboard } from './dashboards/node-dashboard.ts';
import { operatorDashboard } from './dashboards/operator-dashboard.ts';
import { errorsPage } from './errors-page.ts';
import { gitAttributes } from './git-attributes.ts';
import { healthPage } from './health-page.ts';
import { httpApiPage } from './http-api-page.ts';
import { levelsPage } from './levels-page.ts';
import { linkAttributesFile } from './link-attributes.ts';
import { metricsPage, operatorMetricsPage } from './metrics-page.ts';
import { nodeOptionsFile } from './node-options.ts';
import { nodeRules } from './node-rules.ts';
import { offensiveWordsFile } from './offensive-words.ts';
import { openApiFile } from './openapi-file.ts';
import { operatorPage } from './operator-page.ts';

const root = dirname(dirname(import.meta.dirname));

const crd = readCrd(root);
const minimalCluster = readFileSync(join(root, 'crds', 'fixtures', 'minimal.yaml'), 'utf8');

const outputs: readonly Generated[] = [
  { path: 'docs/reference/cli.md', text: cliPage() },
  { path: 'docs/reference/kubectl-plugin.md', text: pluginPage() },
  { path: 'docs/reference/conditions.md', text: conditionsPage() },
  { path: 'docs/reference/configuration.md', text: configurationPage() },
  { path: 'docs/reference/errors.md', text: errorsPage() },
  { path: 'docs/reference/feature-levels.md', text: levelsPage() },
  { path: 'docs/reference/health.md', text: healthPage() },
  { path: 'docs/reference/metrics.md', text: metricsPage() },
  { path: 'docs/reference/operator-metrics.md', text: operatorMetricsPage() },
  { path: 'docs/reference/operator.md', text: operatorPage() },
  { path: 'docs/reference/shortlinkcluster.md', text: clusterPage(crd, minimalCluster) },
  ...[clusterDashboard, nodeDashboard, operatorDashboard].map(dashboardFile),
  { path: 'docs/reference/http-api.md', text: httpApiPage() },
  openApiFile(),
  ...apiClientFiles(),
  booleanOptionsFile(),
  linkAttributesFile(),
  offensiveWordsFile(root),
  cardFetchersFile(root),
  ...['ab-tests', 'domains', 'host-names', 'link-aliases', 'link-status', 'short-urls', 'url-template'].map((name) =>
    clientCopy(root, `links/${name}`),
  ),
  ...['owner-names', 'team-names', 'user-ids'].map((name) => clientCopy(root, `people/${name}`)),
  nodeOptionsFile(),
  crdSchemaFile(crd),
  crdTypesFile('ShortLinkCluster', crd),
  crdTypesFile('ShortLink', readSchema(root, linkCrdPath)),
  crdTypesFile('ShortLinkAPIKey', readSchema(root, keyCrdPath)),
  ...chartCrds(root),
  chartRules(),
  nodeRules(root),
  chartSchema(crd),
  ...chartTexts.map((text) => chartReadme(root, text)),
  ...generateProto(root),
];
const files = [...outputs, gitAttributes(outputs)];

const stale = staleFiles(root, files);
const orphans = orphanFiles(root, files);
if (process.argv.includes('--check')) {
  for (const path of stale) console.log(`${path} is out of date; run make fix`);
  for (const path of orphans) console.log(`${path} is no longer generated; run make fix`);
  process.exitCode = stale.length + orphans.length > 0 ? 1 : 0;
} else {
  writeFiles(root, files);
  for (const path of orphans) rmSync(join(root, path));
  console.log(`generated ${files.length} files (${stale.length} changed), removed ${orphans.length} obsolete files`);
}
