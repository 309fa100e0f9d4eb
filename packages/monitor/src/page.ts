import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { send, sendText } from './responses.js';

/** Responds with the page of `apps/dashboard`, which the build puts next to this module. */
export async function sendPage(response: ServerResponse): Promise<void> {
  let compressed: Uint8Array;
  try {
    compressed = await readFile(new URL('page.html.gz', import.meta.url));
  } catch (error) {
    return send(response, 404, { error: `cannot read the page: ${(error as Error).message}` });
  }
  const headers = {
    'content-type': 'text/html; charset=utf-8',
    vary: 'Accept-Encoding',
    // The page is a single file that talks only to this server. No other page may embed it in a frame.
    'content-security-policy':
      "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; connect-src 'self'; frame-ancestors 'none'",
  };
  if (acceptsGzip(response.req.headers['accept-encoding'] ?? '')) {
    sendText(response, 200, compressed, { ...headers, 'content-encoding': 'gzip' });
  } else {
    sendText(response, 200, await promisify(gunzip)(compressed), headers);
  }
}

/** Evaluates an Accept-Encoding header: a named coding overrides `*`, and a weight of 0 excludes it. */
function acceptsGzip(header: string): boolean {
  const weights = new Map<string, number>();
  for (const item of header.toLowerCase().split(',')) {
    const [coding = '', weight = 'q=1'] = item.split(';').map((part) => part.trim());
    weights.set(coding, Number(weight.replace('q=', '')));
  }
  const gzip = weights.get('gzip') ?? weights.get('*') ?? 0;
  return gzip > 0 && gzip >= (weights.get('identity') ?? 0);
}
