// A proxy whose responses share one slow line, so that it also slows down and counts the requests of workers.
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** 1.6 Mbit/s and a round trip of 150 ms, like Lighthouse's phone. */
const BYTES_PER_MS = 200;
const ROUND_TRIP = 150;
const CHUNK = 4_000;

/**
 * Starts the proxy. Like GitHub Pages, it sends gzip and no brotli. `transfers` has the bytes sent so far for each request.
 * @param {URL} site
 */
export async function slowLine(site) {
  /** @type {{ path: string, bytes: number }[]} */
  const transfers = [];
  let freeAt = 0;

  const server = createServer(async ({ url: path = '/', headers }, response) => {
    const request = get(site, { path, headers: { ...headers, host: site.host, 'accept-encoding': 'gzip' } });
    const [answer] = await once(request, 'response');
    const [body] = await Promise.all([buffer(answer), sleep(ROUND_TRIP)]);

    const transfer = { path, bytes: 0 };
    transfers.push(transfer);
    response.writeHead(answer.statusCode, answer.headers);

    for (let at = 0; at < body.length && !response.destroyed; at += CHUNK) {
      const chunk = body.subarray(at, at + CHUNK);
      freeAt = Math.max(freeAt, performance.now()) + chunk.length / BYTES_PER_MS;
      await sleep(freeAt - performance.now());
      response.write(chunk);
      transfer.bytes += chunk.length;
    }
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { transfers, url: `http://127.0.0.1:${port}${site.pathname}`, close: () => server.close().closeAllConnections() };
}
