// SPDX-License-Identifier: Apache-2.0
// Exports generated links with a small heap limit, and prints the duration and the peak memory. A static site with a
// million links needs 8 GB of disk space, so the default is smaller. Set SITE_LINKS to test a larger site.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { shortlink } from '../harness/program.ts';

const pageLinks = 1000;
const printUsage = `process.on('exit', () => {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  console.error(Math.round((userCPUTime + systemCPUTime) / 1e6), 's of CPU time, peak', maxRSS >> 10, 'MiB');
})`;

function linkAt(i: number) {
  const code = i.toString(36).padStart(8, '0');
  return { code, url: `https://example.com/articles/${i}/a-title-of-ordinary-length?utm_source=print` };
}

async function serveLinks(count: number): Promise<string> {
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1');
    const start = Number(searchParams.get('cursor'));
    const end = Math.min(start + pageLinks, count);
    const links = Array.from({ length: end - start }, (_, i) => linkAt(start + i));
    const page = { links, nextCursor: end < count ? String(end) : undefined };
    response.setHeader('content-type', 'application/json');
    response.end(
      JSON.stringify(pathname.endsWith('/domains') ? { domains: [{ name: 'default', aliases: [] }] } : page),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ['nginx', 1_000_000],
  ['site', Number(process.env['SITE_LINKS'] ?? 100_000)],
])('exporting in %s format handles %d links within a 64 MiB heap', { timeout: 3_600_000 }, async (format, count) => {
  const folder = mkdtempSync(join(tmpdir(), 'shortlink-static-'));
  onTestFinished(() => rmSync(folder, { recursive: true }), 3_600_000);
  const out = join(folder, format);
  const NODE_OPTIONS = `--max-old-space-size=64 --import=data:text/javascript,${encodeURIComponent(printUsage)}`;
  const env = { ...process.env, NODE_OPTIONS, SHORTLINK_API: await serveLinks(count) };
  const startMs = performance.now();
  const child = spawn(shortlink, ['export', '--format', format, '--out', out], { env });
  const report = await text(child.stderr);
  expect(report).toContain(`exported ${count} links`);
  const seconds = Math.round((performance.now() - startMs) / 1000);
  process.stderr.write(`${format}: ${count} links in ${seconds} s, ${report.trim().split('\n').at(-1)}\n`);
  const last = linkAt(count - 1);
  expect(readFileSync(format === 'site' ? join(out, last.code, 'index.html') : out).includes(last.url)).toBe(true);
});
