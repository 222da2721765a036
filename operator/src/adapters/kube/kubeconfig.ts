// SPDX-License-Identifier: Apache-2.0
// Loads kubeconfigs by kubectl's rules (client-go, `tools/clientcmd/loader.go`). The loader in client-node differs: it
// lets the last file win, rejects names that appear in two files, and ignores some fields.
import * as fs from 'node:fs';
import { delimiter, dirname, join, resolve, sep } from 'node:path';
import { findHomeDir, KubeConfig } from '@kubernetes/client-node';
import { isRecord, recordsOf, textOf } from '@shortlink/common/cli/json.ts';
import type { JsonRecord } from '@shortlink/common/cli/json.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { parseBoundedYaml } from '@shortlink/common/text/yaml-bounds.ts';
import * as yaml from 'yaml';
import { environmentProxy } from './environment-proxy.ts';

const podTokenFile = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/** The command-line flags that select a kubeconfig file and a context. */
interface Choice {
  /**
   * If set, only this file is read, and it must exist. Otherwise, the files in KUBECONFIG or ~/.kube/config are read.
   */
  readonly file?: string | undefined;
  /** Defaults to the current context. */
  readonly context?: string | undefined;
}

/**
 * Loads the selected context with its cluster and user. If no context is selected and the process runs in a pod, the
 * pod's service account is used.
 * @throws Error if the kubeconfig is invalid
 */
export function loadKubeconfig({ file, context }: Choice = {}): KubeConfig {
  const paths = file === undefined ? defaultPaths() : [file];
  const files = paths.filter((path) => path === file || fs.existsSync(path)).map(readKubeconfig);
  const current = context ?? files.map((one) => nonEmpty(one['current-context'])).find((name) => name !== undefined);
  const config = new KubeConfig();
  if (current === undefined) {
    if (!fs.existsSync(podTokenFile)) throw new Error(missingContextMessage(paths, files.length));
    config.loadFromCluster();
    return config;
  }
  const contexts = merge(files, 'contexts', 'context');
  const chosen = contexts.get(current);
  if (chosen === undefined)
    throw new Error(`context ${current} not found; available contexts: ${[...contexts.keys()].join(', ') || 'none'}`);
  const clusterName = nonEmpty(chosen['cluster']) ?? '';
  const userName = nonEmpty(chosen['user']) ?? 'anonymous';
  const cluster = clusterOf(merge(files, 'clusters', 'cluster').get(clusterName), current);
  const user = merge(files, 'users', 'user').get(userName) ?? {};
  const isPlain = cluster.server.startsWith('http:');
  const proxy = nonEmpty(cluster['proxy-url']) ?? environmentProxy(cluster.server, process.env);
  const reached = proxy === undefined ? cluster : { ...cluster, 'proxy-url': proxy };
  const parts = {
    'current-context': current,
    contexts: [{ name: current, context: { ...chosen, cluster: clusterName, user: userName } }],
    // client-node allows plain HTTP only if `insecure-skip-tls-verify` is set. As in client-go, no credentials are sent
    // over plain HTTP.
    clusters: [{ name: clusterName, cluster: isPlain ? { ...reached, 'insecure-skip-tls-verify': true } : reached }],
    users: [{ name: userName, user: isPlain ? {} : withTokenFile(user) }],
  };
  config.loadFromString(JSON.stringify(parts));
  addHeaders(config, impersonation(user, userName));
  return config;
}

function defaultPaths(): readonly string[] {
  const listed = process.env['KUBECONFIG'] ?? '';
  if (listed !== '') return listed.split(delimiter).filter((path) => path !== '');
  const home = findHomeDir();
  return home === null ? [] : [join(home, '.kube', 'config')];
}

function missingContextMessage(paths: readonly string[], found: number): string {
  if (found > 0) return 'no current context; set one with kubectl config use-context';
  return `file ${paths.join(' or ') || '~/.kube/config'} not found; set KUBECONFIG to the path of your kubeconfig`;
}

/** Reads a kubeconfig and resolves its relative paths against the file's directory. An empty file is allowed. */
function readKubeconfig(path: string): JsonRecord {
  const content = contentOf(path);
  for (const list of ['contexts', 'clusters', 'users']) {
    const names = recordsOf(content[list]).map((entry) => textOf(entry['name']));
    const twice = names.find((name, i) => names.indexOf(name) < i);
    if (twice !== undefined) throw new Error(`${path} has two ${list} named ${twice}`);
  }
  const absolute = (name: string): string => resolve(dirname(path), name);
  const resolved = (entry: JsonRecord, key: string, fields: readonly string[]): JsonRecord => {
    const value = { ...(isRecord(entry[key]) ? entry[key] : {}) };
    for (const field of fields) {
      const name = nonEmpty(value[field]);
      if (name !== undefined) value[field] = absolute(name);
    }
    // A command without a slash is looked up in PATH.
    const exec = value['exec'];
    const command = isRecord(exec) ? nonEmpty(exec['command']) : undefined;
    if (isRecord(exec) && command?.includes(sep) === true) value['exec'] = { ...exec, command: absolute(command) };
    return { ...entry, [key]: value };
  };
  return {
    ...content,
    clusters: recordsOf(content['clusters']).map((one) => resolved(one, 'cluster', ['certificate-authority'])),
    users: recordsOf(content['users']).map((one) =>
      resolved(one, 'user', ['client-certificate', 'client-key', 'tokenFile']),
    ),
  };
}

function contentOf(path: string): JsonRecord {
  try {
    const [document, other] = parseBoundedYaml(yaml, decodeText(readSmallFile(fs, path, 16)));
    if (other !== undefined) throw new Error('it contains multiple documents');
    const content: unknown = document?.toJS() ?? {};
    if (isRecord(content)) return content;
  } catch (error) {
    throw new Error(`${path} cannot be read: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
  throw new Error(`${path} is not a kubeconfig file`);
}

/** Merges the entries of all files by name. The first file that defines a name wins; fields are not merged. */
function merge(files: readonly JsonRecord[], list: string, key: string): ReadonlyMap<string, JsonRecord> {
  const entries = new Map<string, JsonRecord>();
  for (const entry of files.flatMap((file) => recordsOf(file[list]))) {
    const name = nonEmpty(entry['name']);
    const value = entry[key];
    if (name !== undefined && isRecord(value) && !entries.has(name)) entries.set(name, value);
  }
  return entries;
}

function clusterOf(cluster: JsonRecord | undefined, context: string): JsonRecord & { readonly server: string } {
  const server = nonEmpty(cluster?.['server']);
  if (server === undefined) throw new Error(`the cluster of context ${context} has no server`);
  const url = server.includes('://') ? server : `http://${server}`;
  if (!URL.canParse(url)) throw new Error(`context ${context} has an invalid server URL: ${server}`);
  return { ...cluster, server: url };
}

/**
 * Makes client-node reload `tokenFile` when the file changes. If the file exists, it takes precedence over the user's
 * `token` field.
 */
function withTokenFile(user: JsonRecord): JsonRecord {
  const tokenFile = nonEmpty(user['tokenFile']);
  if (tokenFile === undefined || (nonEmpty(user['token']) !== undefined && !fs.existsSync(tokenFile))) return user;
  return { ...user, token: undefined, 'auth-provider': { name: 'tokenFile', config: { tokenFile } } };
}

type Headers = Readonly<Record<string, string | string[]>>;

/** Returns the user's impersonation headers. */
function impersonation(user: JsonRecord, name: string): Headers {
  const as = nonEmpty(user['as']);
  const uid = nonEmpty(user['as-uid']);
  const groups = textsOf(user['as-groups']);
  const extra = Object.entries(isRecord(user['as-user-extra']) ? user['as-user-extra'] : {});
  if (as === undefined) {
    if (uid === undefined && groups.length === 0 && extra.length === 0) return {};
    throw new Error(`user ${name} sets as-uid, as-groups or as-user-extra, which require "as"`);
  }
  return {
    'Impersonate-User': headerText(as),
    ...(uid === undefined ? {} : { 'Impersonate-Uid': headerText(uid) }),
    ...(groups.length === 0 ? {} : { 'Impersonate-Group': groups }),
    ...Object.fromEntries(extra.map(([key, values]) => [`Impersonate-Extra-${headerName(key)}`, textsOf(values)])),
  };
}

/** Adds headers to all requests, including port forwarding, because client-node has no option for this. */
function addHeaders(config: KubeConfig, headers: Headers): void {
  const apply = config.applyToHTTPSOptions.bind(config);
  config.applyToHTTPSOptions = async (options) => {
    await apply(options);
    options.headers = { ...options.headers, ...headers };
  };
}

/** Treats an empty string as unset, as client-go does. */
function nonEmpty(value: unknown): string | undefined {
  const text = textOf(value);
  return text === '' ? undefined : text;
}

function textsOf(values: unknown): string[] {
  return Array.isArray(values) ? values.map((value) => headerText(textOf(value) ?? '')) : [];
}

/** Node.js encodes headers as Latin-1, but Kubernetes decodes them as UTF-8. */
function headerText(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}

/** Percent-encodes characters that are invalid in header names. The API server decodes them. */
function headerName(key: string): string {
  return encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29');
}
