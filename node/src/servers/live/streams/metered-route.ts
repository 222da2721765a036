// SPDX-License-Identifier: Apache-2.0
import type { MetricsSink } from '../../../telemetry/sink.ts';
import type { LiveRoute } from '../live-route.ts';

/** Adds request metrics to the stream route. A request is counted when its response closes. */
export function meterStreamRoute(route: LiveRoute, metrics: MetricsSink): LiveRoute {
  let open = 0;
  metrics.set('shortlink_node_stream_requests_open', open);
  return {
    ...route,
    handle: async (request) => {
      const {
        message: { method },
        response,
      } = request;
      // The client can disconnect during authentication, in which case `close` has already been emitted.
      if (!response.closed) {
        metrics.set('shortlink_node_stream_requests_open', ++open);
        response.once('close', () => {
          const operation = method === 'GET' || method === 'HEAD' ? 'read' : method === 'POST' ? 'append' : 'manage';
          const outcome = response.statusCode < 400 ? 'ok' : response.statusCode < 500 ? 'clientError' : 'serverError';
          metrics.set('shortlink_node_stream_requests_open', --open);
          if (response.headersSent) metrics.add('shortlink_node_stream_requests_total', 1, { operation, outcome });
        });
      }
      return route.handle(request);
    },
  };
}
