// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fieldSets } from './browser-pool.ts';

export interface WrkPlan {
  readonly command: string;
  readonly script: string;
  /** A file with one code or request body on each line. */
  readonly codes: string;
  readonly url: string;
  readonly connections: number;
  readonly seconds: number;
  /** Whether to open a new connection for each request. */
  readonly isClosing?: boolean | undefined;
}

export interface WrkResult {
  readonly requestsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly requests: number;
  /** The sum of the socket errors and the responses whose status is neither 2xx nor 3xx. */
  readonly failures: number;
}

/**
 * All requests are built before the run, so that wrk does no formatting during the measurement. The connections share
 * one cursor, so that every request is sent before any is repeated.
 */
const requestCycle = `local requests = {}
local at = 0

function request()
  at = at % #requests + 1
  return requests[at]
end`;

const wrkScript = `-- SPDX-License-Identifier: Apache-2.0
local fields = { ${fieldSets.map((fields) => JSON.stringify(fields)).join(',\n')} }
${requestCycle}

function init(args)
  local close = args[2] and "Connection: close\\r\\n" or ""
  for code in io.lines(args[1]) do
    local head = "GET /" .. code .. " HTTP/1.1\\r\\n" .. fields[#requests % #fields + 1]
    requests[#requests + 1] = head .. "\\r\\n" .. close .. "\\r\\n"
  end
end
`;

/** Writes the script and the code list for wrk. The script requests the codes in order and sends browser headers. */
export function writeWrkFiles(directory: string, codes: readonly string[]): Pick<WrkPlan, 'script' | 'codes'> {
  const files = { script: join(directory, 'codes.lua'), codes: join(directory, 'codes.txt') };
  writeFileSync(files.script, wrkScript);
  writeFileSync(files.codes, `${codes.join('\n')}\n`);
  return files;
}

/** Picks each code at random, and builds its request on demand, because millions of requests would not fit in memory. */
const samplingScript = `-- SPDX-License-Identifier: Apache-2.0
local fields = { ${fieldSets.map((fields) => JSON.stringify(fields)).join(',\n')} }
local codes, width, count

function init(args)
  codes = io.open(args[1]):read("*a")
  width = codes:find("\\n")
  count = #codes / width
  math.randomseed(os.time())
end

function request()
  local line = math.random(count) - 1
  local code = codes:sub(line * width + 1, (line + 1) * width - 1)
  return "GET /" .. code .. " HTTP/1.1\\r\\n" .. fields[line % #fields + 1] .. "\\r\\n\\r\\n"
end
`;

/** Writes a script that requests random lines of the file `codes`. All lines must have the same length. */
export function writeSamplingScript(directory: string, codes: string): Pick<WrkPlan, 'script' | 'codes'> {
  const script = join(directory, 'sample.lua');
  writeFileSync(script, samplingScript);
  return { script, codes };
}

/** Writes a script that posts the JSON bodies in order, and the file from which it reads them. */
export function writePostFiles(
  directory: string,
  headers: Readonly<Record<string, string>>,
  bodies: readonly object[],
): Pick<WrkPlan, 'script' | 'codes'> {
  const all = Object.entries({ accept: 'application/json', 'content-type': 'application/json', ...headers });
  const script = `-- SPDX-License-Identifier: Apache-2.0
local headers = { ${all.map(([name, value]) => `["${name}"] = ${JSON.stringify(value)}`).join(', ')} }
${requestCycle}

function init(args)
  for body in io.lines(args[1]) do
    requests[#requests + 1] = wrk.format("POST", nil, headers, body)
  end
end
`;
  const files = { script: join(directory, 'post.lua'), codes: join(directory, 'bodies.txt') };
  writeFileSync(files.script, script);
  writeFileSync(files.codes, bodies.map((body) => `${JSON.stringify(body)}\n`).join(''));
  return files;
}

const run = promisify(execFile);
const graceMs = 30_000;

/** Runs wrk with one thread, because a second thread would take a core from the servers. */
export async function runWrk(plan: WrkPlan): Promise<WrkResult> {
  // wrk omits a response from the latencies if it takes longer than --timeout.
  const args = [
    '-t1',
    `-c${plan.connections}`,
    `-d${plan.seconds}s`,
    '--timeout=10s',
    '--latency',
    '-s',
    plan.script,
    plan.url,
  ];
  const { stdout } = await run(
    plan.command,
    [...args, '--', plan.codes, ...(plan.isClosing === true ? ['close'] : [])],
    {
      timeout: plan.seconds * 1000 + graceMs,
    },
  );
  return parseWrk(stdout);
}

/** Parses the report of wrk. @throws Error when a figure is missing. */
export function parseWrk(report: string): WrkResult {
  const requests = Number(field(report, /(\d+) requests in /));
  const sockets = /Socket errors: connect (\d+), read (\d+), write (\d+), timeout (\d+)/.exec(report)?.slice(1) ?? [];
  const rejected = /Non-2xx or 3xx responses: (\d+)/.exec(report)?.[1] ?? '0';
  return {
    requestsPerSecond: Number(field(report, /Requests\/sec:\s+([\d.]+)/)),
    p50Ms: milliseconds(field(report, /^\s*50%\s+(\S+)/m)),
    p99Ms: milliseconds(field(report, /^\s*99%\s+(\S+)/m)),
    requests,
    failures: [...sockets, rejected].reduce((sum, count) => sum + Number(count), 0),
  };
}

function field(report: string, pattern: RegExp): string {
  const found = pattern.exec(report)?.[1];
  if (found === undefined) throw new Error(`wrk's report lacks ${pattern.source}:\n${report}`);
  return found;
}

const unitsMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000 };

function milliseconds(text: string): number {
  const [, number, unit] = /^([\d.]+)(us|ms|s|m)$/.exec(text) ?? [];
  const scale = unitsMs[unit ?? ''];
  if (scale === undefined) throw new Error(`${text} is not a duration in wrk's format`);
  return Number(number) * scale;
}
