// A host like GitHub Pages: a site under a path, ten minutes of caching, 404.html, and only the files of the latest build.
import { readFileSync, statSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';

const BASE = '/kubarium/';
const TYPES: Record<string, string> = {
  '.css': 'text/css',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
};
const BLOG = `<!doctype html><title>A blog</title><iframe src="${BASE}embed?console" width="900" height="700"></iframe>`;

/** Moves the links of a page below the base. The page's data stays as it is, because it records the length of each text. */
function belowBase(page: string): string {
  const dataOrLink = /(<script type="application\/x-page-data">.*?<\/script>)|href="\//gs;
  return page.replace(dataOrLink, (_, data?: string) => data ?? `href="${BASE}`);
}

export class PagesHost {
  /** Whether the site answers. The pages outside it always do. */
  private isReachable = true;
  /** Files of which only the first half is sent. */
  stalled?: RegExp;
  /** The paths that were requested while the host was reachable, from the root of the site. */
  requested: string[] = [];
  private readonly server = createServer((request, response) => this.answer(request, response));

  /** `folder` has the deployed build, which is made for the root of a host. */
  constructor(public folder: string) {}

  /** Returns the address of the site. The page `/blog` embeds it. */
  async start(): Promise<string> {
    await new Promise<void>((listening) => this.server.listen(0, '127.0.0.1', listening));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}${BASE}`;
  }

  stop() {
    this.server.close().closeAllConnections();
  }

  /** Also ends the downloads that are under way. */
  disconnect() {
    this.isReachable = false;
    this.server.closeAllConnections();
  }

  reconnect() {
    this.isReachable = true;
    this.stalled = undefined;
  }

  private answer(request: IncomingMessage, response: ServerResponse) {
    const { pathname } = new URL(request.url ?? '', 'http://localhost');
    if (!pathname.startsWith(BASE)) return response.setHeader('Content-Type', TYPES['.html']).end(pathname === '/blog' ? BLOG : 'Another site');
    if (!this.isReachable) return response.destroy();

    this.requested.push(pathname.slice(BASE.length));
    const path = join(this.folder, pathname.slice(BASE.length) || 'index');
    const found = [path, `${path}.html`].find((candidate) => statSync(candidate, { throwIfNoEntry: false })?.isFile());
    const file = found ?? join(this.folder, '404.html');

    const body = file.endsWith('.html') ? Buffer.from(belowBase(readFileSync(file, 'utf8'))) : readFileSync(file);
    response.writeHead(found ? 200 : 404, {
      'Cache-Control': found ? 'max-age=600' : 'no-store',
      'Content-Length': body.length,
      'Content-Type': TYPES[extname(file)] ?? 'text/plain; charset=utf-8',
    });
    return this.stalled?.test(pathname) ? response.write(body.subarray(0, body.length / 2)) : response.end(body);
  }
}
