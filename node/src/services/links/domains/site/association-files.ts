// SPDX-License-Identifier: Apache-2.0
// Checks the files that associate a domain with apps, because devices silently ignore an invalid one. Only the parts
// that identify an app are checked, so that the platforms can add keys. Published files often have a stray
// entry, so problems are only warnings if a valid one remains.
import { isRecord } from '@shortlink/common/cli/json.ts';

export interface FileCheck {
  readonly problems: readonly string[];
  readonly hasValidEntry?: boolean;
}

const appleServices = ['applinks', 'webcredentials', 'appclips', 'activitycontinuation', 'authsrv'];

/** See https://developer.apple.com/documentation/xcode/supporting-associated-domains. */
export function checkAppleFile(file: unknown): FileCheck {
  if (!isRecord(file) || !appleServices.some((service) => isRecord(file[service])))
    return { problems: ['must be a JSON object with a service such as "applinks"'] };
  const { applinks } = file;
  if (applinks === undefined) return { problems: [] };
  if (!isRecord(applinks) || !Array.isArray(applinks['details']))
    return { problems: ['must have an array in "applinks.details"'] };
  const wanted = '"appIDs" with a team ID and a bundle ID, such as ["ABCDE12345.com.example.app"],';
  const results = applinks['details'].flatMap((entry: unknown, i) => {
    const ids = isRecord(entry) ? (entry['appIDs'] ?? [entry['appID']]) : undefined;
    return checkItems(ids, /^[A-Z\d]{10}\.[\w.*-]+$/, `${wanted} in entry ${i + 1} of "applinks.details"`);
  });
  return summaryOf(results);
}

/** See https://github.com/google/digitalassetlinks/blob/master/well-known/details.md. */
export function checkAndroidFile(file: unknown): FileCheck {
  if (!Array.isArray(file)) return { problems: ['must be a JSON array of statements'] };
  return summaryOf(file.flatMap((statement, i) => checkStatement(statement, `in statement ${i + 1}`)));
}

/** The problem of each entry, which is undefined if the entry is valid. */
type Results = readonly (string | undefined)[];

function summaryOf(results: Results): FileCheck {
  return { problems: results.filter((problem) => problem !== undefined), hasValidEntry: results.includes(undefined) };
}

function checkStatement(statement: unknown, place: string): Results {
  if (!isRecord(statement)) return [`must have an object ${place}`];
  const { include, relation, target } = statement;
  if (include !== undefined) return checkItems([include], /^https:\/\/\S+$/, `an https URL as "include" ${place}`);
  const relations = checkItems(
    relation,
    /^[\w.]+\/[\w.]+$/,
    `a "relation" such as ["delegate_permission/common.handle_all_urls"] ${place}`,
  );
  if (relations.some(Boolean)) return relations.filter(Boolean);
  if (!isRecord(target) || typeof target['namespace'] !== 'string')
    return [`must have a "target" with a "namespace" ${place}`];
  if (target['namespace'] !== 'android_app') return [undefined];
  const names = checkItems(
    [target['package_name']],
    /^[a-z]\w*\.[\w.]+$/i,
    `a "package_name" such as "com.example.app" ${place}`,
  );
  if (names.some(Boolean)) return names;
  const wanted = `"sha256_cert_fingerprints" of 32 colon-separated bytes in upper-case hexadecimal ${place}`;
  return checkItems(target['sha256_cert_fingerprints'], /^[\dA-F]{2}(?::[\dA-F]{2}){31}$/, wanted);
}

function checkItems(list: unknown, pattern: RegExp, wanted: string): Results {
  if (!Array.isArray(list) || list.length === 0) return [`must have ${wanted}`];
  return list.map((item: unknown) => {
    if (typeof item !== 'string') return `must have ${wanted}`;
    return pattern.test(item) ? undefined : `must have ${wanted}, but has ${JSON.stringify(item.slice(0, 100))}`;
  });
}
