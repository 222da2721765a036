// SPDX-License-Identifier: Apache-2.0
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { root } from '../../harness/program.ts';
import type { PrometheusServer, TimeRange } from '../../harness/prometheus.ts';

interface Panel {
  readonly type: string;
  readonly targets?: readonly { readonly expr: string; readonly instant?: boolean }[];
  /** The panels of a collapsed row. */
  readonly panels?: readonly Panel[];
}

export interface DrawnPanel {
  readonly title: string;
  readonly type: string;
  /** Whether its queries returned no series. */
  readonly isEmpty: boolean;
  readonly isTitleCut: boolean;
  readonly text: string;
  /** The labels of the vertical axis, from the bottom. */
  readonly ticks: readonly string[];
}

export interface Drawing {
  readonly prometheus: Pick<PrometheusServer, 'samples'>;
  readonly browser: Browser;
  /** The directory that `buildSite` wrote. */
  readonly site: string;
  readonly dashboard: 'cluster' | 'node' | 'operator';
  readonly range: TimeRange;
  readonly picture: string;
}

/** The width of a dashboard on a laptop, with Grafana's menu open. */
const viewport = { width: 1108, height: 800 };

/** Runs the queries of a dashboard, draws it with all rows open, and saves the picture. */
export async function drawDashboard(drawing: Drawing): Promise<readonly DrawnPanel[]> {
  const input = { ...drawing.range, rows: await queryRows(drawing) };
  await using page = await drawing.browser.newPage({ viewport });
  const failure = new Promise<never>((_resolve, reject) => page.on('pageerror', reject));
  await page.route('**', async (route) => {
    const path = join(drawing.site, new URL(route.request().url()).pathname);
    await route.fulfill(existsSync(path) ? { path } : { status: 404 });
  });
  await page.goto('http://dashboards.test/index.html', { timeout: 120_000 });
  const panels = await Promise.race([page.evaluate<DrawnPanel[]>(`draw(${JSON.stringify(input)})`), failure]);
  await page.locator('main').screenshot({ path: drawing.picture, timeout: 120_000 });
  return panels;
}

async function queryRows({ prometheus, dashboard, range }: Drawing): Promise<object[]> {
  const variables = {
    // The cluster is only minutes old, so it is scraped and averaged more often than usual.
    __rate_interval: '10s',
    kubernetes: '',
    namespace: dashboard === 'operator' ? 'shortlink-system' : 'default',
    cluster: 'links',
    pod: '.*',
  };
  const path = join(root, `charts/shortlink-operator/dashboards/shortlink-${dashboard}.json`);
  const text = Object.entries(variables).reduce(
    (filled, [name, value]) => filled.replaceAll(`$${name}`, value),
    readFileSync(path, 'utf8'),
  );
  const { panels } = JSON.parse(text) as { readonly panels: readonly Panel[] };
  const rows: { readonly panels: object[] }[] = [];
  for (const panel of panels.flatMap((one) => [one, ...(one.panels ?? [])])) {
    if (panel.type === 'row') {
      rows.push({ ...panel, panels: [] });
      continue;
    }
    const targets = (panel.targets ?? []).map(async (target) => ({
      ...target,
      results: await prometheus.samples(
        target.expr,
        target.instant === true ? { ...range, fromMs: range.toMs } : range,
      ),
    }));
    rows.at(-1)?.panels.push({ ...panel, targets: await Promise.all(targets) });
  }
  return rows;
}
