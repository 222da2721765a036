// SPDX-License-Identifier: Apache-2.0
// The simplest alternative to a URL shortener: one prepared query for each redirect, without a cache or click counts.
import { createServer } from 'node:http';
import { Pool } from 'pg';

const [port, host] = process.argv.slice(2);
const pool = new Pool({ host, user: 'postgres', database: 'postgres', max: 10, idleTimeoutMillis: 0 });
const query = { name: 'redirect', text: 'SELECT url FROM links WHERE code = $1' };

createServer(({ url = '/' }, response) => {
  const respond = (status: number, headers = {}): unknown =>
    response.writeHead(status, { ...headers, 'content-length': 0 }).end();
  if (url === '/') respond(200);
  else
    pool.query<{ url: string }>({ ...query, values: [url.slice(1)] }).then(
      ({ rows: [link] }) => (link === undefined ? respond(404) : respond(302, { location: link.url })),
      () => respond(500),
    );
}).listen(Number(port), '127.0.0.1');
