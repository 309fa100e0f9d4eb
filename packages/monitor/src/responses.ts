import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';

export function send(response: ServerResponse, code: number, body: unknown, headers: OutgoingHttpHeaders = {}): void {
  sendText(response, code, `${JSON.stringify(body)}\n`, {
    'content-type': 'application/json; charset=utf-8',
    ...headers,
  });
}

/** The node runs in another process or thread, and cannot be reached. */
export class UnavailableError extends Error {}

/** Ends a request whose handler has failed. An error in one response must not crash the process. `shown` replaces its message. */
export function sendFailure(response: ServerResponse, error: unknown, shown?: string): void {
  if (response.headersSent) response.destroy();
  else if (error instanceof UnavailableError) send(response, 503, { error: shown ?? error.message });
  else send(response, 500, { error: shown ?? (error instanceof Error ? error.message : String(error)) });
}

export function sendText(
  response: ServerResponse,
  code: number,
  text: string | Uint8Array,
  headers: OutgoingHttpHeaders,
): void {
  response.writeHead(code, { 'content-length': Buffer.byteLength(text), ...privateHeaders, ...headers });
  response.end(text);
}

export const privateHeaders: OutgoingHttpHeaders = {
  'cache-control': 'no-store',
  // Prevent pages from other origins from embedding the response.
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};
