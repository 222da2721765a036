// SPDX-License-Identifier: Apache-2.0
// Checks the files that associate a domain with apps, because devices silently ignore an invalid one. Only the parts
// that identify an app are checked, so that the platforms can add keys. Each function returns the first problem.
import { isRecord } from '@shortlink/common/cli/json.ts';

const appleServices = ['applinks', 'webcredentials', 'appclips', 'activitycontinuation', 'authsrv'];

/** See https://developer.apple.com/documentation/xcode/supporting-associated-domains. */
export function appleFileProblem(file: unknown): string | undefined {
  if (!isRecord(file) || !appleServices.some((service) => isRecord(file[service])))
    return 'must be a JSON object with a service such as "applinks"';
  const { applinks } = file;
  if (applinks === undefined) return undefined;
  if (!isRecord(applinks) || !Array.isArray(applinks['details'])) return 'must have an array in "applinks.details"';
  const namesApps = (entry: unknown): boolean =>
    isRecord(entry) && allMatch(entry['appIDs'] ?? [entry['appID']], /^[A-Z\d]{10}\.[\w.*-]+$/);
  const invalid = applinks['details'].findIndex((entry) => !namesApps(entry));
  if (invalid === -1) return undefined;
  return `must have "appIDs" with a team ID and a bundle ID, such as ["ABCDE12345.com.example.app"], in entry ${invalid + 1} of "applinks.details"`;
}

/** See https://github.com/google/digitalassetlinks/blob/master/well-known/details.md. */
export function androidFileProblem(file: unknown): string | undefined {
  if (!Array.isArray(file)) return 'must be a JSON array of statements';
  for (const [i, statement] of file.entries()) {
    const missing = missingPartOf(statement);
    if (missing !== undefined) return `must have ${missing} in statement ${i + 1}`;
  }
  return undefined;
}

function missingPartOf(statement: unknown): string | undefined {
  if (!isRecord(statement)) return 'an object';
  const { include, relation, target } = statement;
  if (include !== undefined) return allMatch([include], /^https:\/\/\S+$/) ? undefined : 'an https URL as "include"';
  if (!allMatch(relation, /^[\w.]+\/[\w.]+$/))
    return 'a "relation" such as ["delegate_permission/common.handle_all_urls"]';
  if (!isRecord(target) || typeof target['namespace'] !== 'string') return 'a "target" with a "namespace"';
  if (target['namespace'] !== 'android_app') return undefined;
  if (!allMatch([target['package_name']], /^[a-z]\w*\.[\w.]+$/i)) return 'a "package_name" such as "com.example.app"';
  if (!allMatch(target['sha256_cert_fingerprints'], /^[\dA-F]{2}(?::[\dA-F]{2}){31}$/))
    return '"sha256_cert_fingerprints" of 32 colon-separated bytes in upper-case hexadecimal';
  return undefined;
}

/** An empty list does not match. */
function allMatch(list: unknown, pattern: RegExp): boolean {
  return Array.isArray(list) && list.length > 0 && list.every((item) => typeof item === 'string' && pattern.test(item));
}
