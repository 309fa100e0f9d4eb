import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * Calls `stop` on the first SIGINT or SIGTERM, and `force` on the second. SIGHUP is not counted: when a terminal closes,
 * both the shell and the kernel may send it.
 */
export function watchSignals(handlers: {
  stop(signal: NodeJS.Signals): void;
  force(signalNumber: number): void;
  hangUp(): void;
}): void {
  let isStopping = false;
  const onSignal = (signal: NodeJS.Signals, number: number): void => {
    if (isStopping) return handlers.force(number);
    isStopping = true;
    handlers.stop(signal);
  };
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  process.on('SIGHUP', () => handlers.hangUp());

  // On exit, Node.js restores the terminal's settings, and aborts if the terminal is gone. It skips closed descriptors.
  const terminals = [0, 1, 2].filter((fd) => isatty(fd));
  process.on('exit', () => {
    for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
  });
}
