/**
 * The HTTP/2 flow-control window: how many bytes the other side may send before this side reads them, and therefore how
 * much memory a connection may use. It is large enough for a 1 Gbit/s link with a 100 ms round trip. The HTTP/2 default
 * would limit throughput to 64 KiB per round trip.
 */
export const windowBytes: number = 16 * 1024 * 1024;
