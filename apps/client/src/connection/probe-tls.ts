/** TLS handshake timeout. */
const probeTimeoutMs = 1000;

/** Checks whether a server uses TLS. No request is sent, so the certificate is not verified. */
export async function probeTls(address: string): Promise<boolean> {
  const { connect } = await import('node:tls');
  const [, host = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), timeout: probeTimeoutMs, rejectUnauthorized: false });
    const end = (speaksTls: boolean): void => {
      socket.destroy();
      resolve(speaksTls);
    };
    socket.once('secureConnect', () => end(true));
    socket.once('timeout', () => end(false));
    socket.once('error', () => end(false));
  });
}
