// SPDX-License-Identifier: Apache-2.0

/**
 * The label matcher for the selected Kubernetes cluster. If no series has the label, the variable is empty and matches
 * them all.
 */
export const inKubernetes = 'cluster="$kubernetes"';
/** Label matchers for the nodes of the selected cluster. */
export const ofCluster = `${inKubernetes}, namespace="$namespace", shortlink_cluster="$cluster"`;
/** Label matchers for the selected pods. */
export const ofPods = `${ofCluster}, pod=~"$pod"`;
/**
 * Label matchers for the operator's metrics about the selected cluster. All operator replicas report the same values.
 */
export const byOperator = `${inKubernetes}, cluster_namespace="$namespace", shortlink_cluster="$cluster"`;

/** Returns `sum by (LABELS) (rate(METRIC))`. */
export function rate(series: string, by: string): string {
  return `sum by (${by}) (rate(${series}[$__rate_interval]))`;
}

/** Returns `sum(rate(METRIC))`. */
export function totalRate(series: string): string {
  return `sum(rate(${series}[$__rate_interval]))`;
}

/** Returns a query for a histogram quantile. `name` is the metric name without the `_bucket` suffix. The comparison drops the NaN of an interval without observations. */
export function quantile(
  q: number,
  name: string,
  { matchers, by }: { readonly matchers: string; readonly by: string },
) {
  const labels = by === '' ? 'le' : `${by}, le`;
  return `histogram_quantile(${q}, ${rate(`${name}_bucket{${matchers}}`, labels)}) >= 0`;
}

/** Returns a query for the mean of a histogram, which likewise has no value without observations. */
export function mean(name: string, { matchers, by }: { readonly matchers: string; readonly by: string }): string {
  return `${rate(`${name}_sum{${matchers}}`, by)} / ${rate(`${name}_count{${matchers}}`, by)} >= 0`;
}

/**
 * Returns a query for a ratio: of the events selected by `matchers`, the fraction that also match `chosen`. The query
 * yields 0 if there are no events.
 */
export function share(name: string, matchers: string, chosen: string, window = '$__rate_interval'): string {
  const all = `sum(rate(${name}{${matchers}}[${window}]))`;
  return `sum(rate(${name}{${matchers}, ${chosen}}[${window}])) / (${all} > 0) or ${all} * 0`;
}

/** Returns the free share of each volume. A full disk stops its node, so the last measurement of a target counts. */
export function freeDiskShare(matchers: string): string {
  const last = (name: string): string => `last_over_time(${name}{${matchers}}[1d])`;
  return `(${last('shortlink_node_disk_free_bytes')} / ${last('shortlink_node_disk_size_bytes')} and up{${matchers}})`;
}
