// SPDX-License-Identifier: Apache-2.0
import * as files from 'node:fs';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { parseBoundedYaml } from '@shortlink/common/text/yaml-bounds.ts';
import * as yaml from 'yaml';
import { readCluster } from '../../crd/read-cluster.ts';
import { isFields } from '../../crd/schema.ts';
import type { Fields } from '../../crd/schema.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { formatSchemaProblem } from '../../crd/validate.ts';
import { clusters } from '../../reconcile/kube/watched.ts';

/**
 * Reads the ShortLinkCluster from a YAML or JSON file (`--file`) and applies its defaults. The path `-` means standard
 * input.
 * @throws CliError
 */
export function readClusterFile(path: string): ShortLinkCluster {
  const found = documentsOf(path).filter(({ kind }) => kind === clusters.kind);
  const [only] = found;
  if (only === undefined || found.length > 1)
    throw new CliError('usage', `${path} must contain exactly one ${clusters.kind}, but has ${found.length}`);
  const { apiVersion } = only;
  if (apiVersion !== clusters.apiVersion)
    throw new CliError(
      'usage',
      `${path}: unsupported apiVersion ${String(apiVersion)}; expected ${clusters.apiVersion}`,
    );
  const read = readCluster(only);
  if ('problems' in read)
    throw new CliError('usage', read.problems.map((one) => `${path}: ${formatSchemaProblem(one)}`).join('\n'));
  const wrong = nameProblem(read.cluster.metadata);
  if (wrong !== undefined) throw new CliError('usage', `${path}: ${wrong}`);
  return read.cluster;
}

/** Validates the name and namespace, which the schema does not cover. The name rules match those of the CRD. */
function nameProblem({ name, namespace }: ShortLinkCluster['metadata']): string | undefined {
  if (name.length > 40 || !/^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(name))
    return `metadata.name: ${JSON.stringify(name)} is invalid; use at most 40 characters from a-z, 0-9 and -, such as my-links`;
  if (namespace !== undefined && !/^(?=.{1,63}$)[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(namespace))
    return `metadata.namespace: ${JSON.stringify(namespace)} is invalid; use at most 63 characters from a-z, 0-9 and -`;
  return undefined;
}

function documentsOf(path: string): readonly Fields[] {
  return valuesOf(path).flatMap((value) => {
    if (!isFields(value)) return [];
    const { items } = value;
    return Array.isArray(items) ? items.filter(isFields) : [value];
  });
}

function valuesOf(path: string): readonly unknown[] {
  const text = textOf(path);
  try {
    return parseBoundedYaml(yaml, text).map((document): unknown => document.toJS());
  } catch (error) {
    throw new CliError('usage', `${path}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

function textOf(path: string): string {
  try {
    return decodeText(readSmallFile(files, path === '-' ? 0 : path));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new CliError('usage', `the file cannot be read: ${reason}`, { cause: error });
  }
}
