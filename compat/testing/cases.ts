// SPDX-License-Identifier: Apache-2.0
// The steps whose results are recorded. They run in this order on one node, and later ones read what earlier ones wrote.
import { join } from 'node:path';
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import type { runCli } from '../../node/src/cli/testing/fake-io.ts';
import { importFiles } from './import-files.ts';
import type { ImportFile } from './import-files.ts';
import { lastRecord } from './last-release.ts';
import { Script } from './script.ts';

interface Case {
  readonly name: string;
  readonly run: (script: Script) => Promise<unknown>;
}

function commands(...lines: readonly string[]): Case[] {
  return lines.map((line) => ({ name: line, run: async (script) => script.cli(line) }));
}

function files(line: string, ...names: readonly string[]): Case[] {
  return names.map((name) => ({
    name: `${line} --out ${name}`,
    run: async (script) => script.file(line, name),
  }));
}

function reads(...paths: readonly string[]): Case[] {
  return paths.map((path) => ({ name: `GET ${path}`, run: async (script) => script.http(path) }));
}

function post(path: string, body: { readonly code: string; readonly [field: string]: unknown }, accept = '*/*'): Case {
  const init = { method: 'POST', body: JSON.stringify(body), headers: { 'content-type': 'application/json', accept } };
  return { name: `POST ${path} ${body.code}`, run: async (script) => script.http(path, init) };
}

function imports(name: string, file: ImportFile): Case {
  return { name: `import ${name}`, run: async (script) => script.import(name, file) };
}

function visit(code: string, userAgent: string): Case {
  return { name: `visit ${code} as ${userAgent}`, run: async (script) => script.visit(code, userAgent) };
}

/** Waits until the search index has the link. */
function search(code: string): Case {
  const line = `link search ${code} --output json`;
  const run: Case['run'] = async (script) => {
    const isIndexed = async (): Promise<boolean> =>
      /"code".*"complete":true/.test(JSON.stringify(await script.cli(line)));
    await eventually(`the search index to have ${code}`, isIndexed, 60_000);
    return script.cli(line);
  };
  return { name: line, run };
}

const url = 'https://example.com/';
const rule = `${url}de`;
const at = '2024-03-10T10:00:00Z';
const day = '--from 2024-03-10 --to 2024-03-10';
const dayQuery = 'from=2024-03-10&to=2024-03-10';

export const cases: readonly Case[] = [
  ...commands(
    `link create ${url} --code hello --creator-id ann --output json`,
    `link create ${url}other --code hello`,
    'link create not-a-url',
    `link update hello --url ${url}new --output json`,
    'link get hello --output json',
    'link list --creator-id ann --output json',
    'link get missing',
    'link delete missing',
    'link get hello --unknown-flag',
  ),
  ...reads('links/hello', 'links/missing'),
  post('links', { code: 'sheet', url, title: '=Frühjahr, "neu"', tags: ['a', 'b'] }),
  post('clicks:import', { code: 'hello', visits: [{ at, count: 2, country: 'DE' }] }),
  search('sheet'),
  ...commands(
    'export --format shlink-csv',
    `link stats hello ${day} --output json`,
    `link stats hello ${day} --output csv`,
  ),
  ...files('export', 'all.csv', 'all.ndjson'),
  ...reads(`clicks?code=hello&${dayQuery}&format=csv`, 'links:search?url=example.org', 'links:search?tag=a,b'),
  ...reads('links:search?domain=unknown.example'),
  post('links', { code: 'as-text', url }, 'text/plain'),
  post('links', { code: 'as-either', url }, 'application/json, text/plain, */*'),
  post('links', {
    code: 'launch',
    url: `${url}?utm_campaign=launch`,
    rules: [{ languages: ['de'], url: rule }],
  }),
  post('clicks:import', { code: 'launch', visits: [{ at }, { at, count: 3, rule }] }),
  search('launch'),
  ...reads(
    `clicks?utmCampaign=launch&${dayQuery}`,
    `clicks?browser=other&${dayQuery}`,
    `clicks?rule=other&${dayQuery}`,
    `clicks?domain=unknown.example&${dayQuery}`,
    'links:export?domain=unknown.example',
    `clicks:export?code=hello&${dayQuery}&format=csv`,
  ),
  ...files(`link export-clicks hello ${day}`, 'clicks.csv', 'clicks.json'),
  ...commands(
    `link export-clicks hello ${day} --rows combinations`,
    'link create https://bad.example/ --code banned',
    'ban add host bad.example --output json',
    'ban remove host bad.example --unblock --output json',
    'ban remove host bad.example',
  ),
  ...commands('team set sales --member ann', 'team set marketing --member ann'),
  ...Object.entries(importFiles).map(([name, file]) => imports(name, file)),
  post('links', { code: 'growing', url, expiresAt: '2999-01-01T00:00:00Z' }),
  imports('growing.csv', {
    content: `code,url\ngrowing,${url}\nadded,${url}\n`,
    flags: ['--on-conflict=fail'],
  }),
  post('links', { code: 'offer', url }),
  {
    name: 'import unknown-word.csv',
    run: async (script) => {
      const content = `code,url,disabled\noffer,${url},phishing\n`;
      return (await script.import('unknown-word.csv', { content, flags: ['--on-conflict=update'] })).first;
    },
  },
  visit('offer', 'curl/8'),
  imports('visits.json', {
    content: JSON.stringify({
      links: [{ code: 'jobs', url }],
      visits: [1, 2].map(() => ({ path: '/jobs', referrer: url })),
    }),
  }),
  post('links', {
    code: 'app',
    url,
    rules: ['android', 'ios'].map((device) => ({ devices: [device], url: `${url}${device}` })),
  }),
  ...[
    'Dalvik/2.1.0 (Linux; U; Android 14; Pixel 8 Build/AP2A.240805.005)',
    'App/1.0 (iPhone; iOS 17.4; Scale/3.00)',
    'App/1.0 (com.example.app; build:1; iOS 18.3.0) Alamofire/5.9.1',
    'App/42 CFNetwork/1498.700.2 Darwin/23.6.0',
    'Dart/3.4 (dart:io)',
    'Ktor client',
  ].map((userAgent) => visit('app', userAgent)),
];

export type Results = Readonly<Record<string, unknown>>;

/** Runs the cases on a node of the current program, or of a release. The CLI runs in this process, which saves its startup. */
export async function resultsOf(cli: typeof runCli, release?: { readonly program: string }): Promise<Results> {
  const set = ['links.publicUrl=https://go.example.net'];
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1, set, ...release });
  const script = new Script(cluster, cli);
  const results: Record<string, unknown> = {};
  for (const { name, run } of cases) results[name] = await run(script);
  return results;
}

export const resultsFile: string = join(lastRecord, 'results.json');
