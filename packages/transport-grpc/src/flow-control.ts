/**
 * Bytes that the other side of a connection may send before this side has read them. This many fit a link of 1 Gbit/s
 * with a round trip of 100 ms, and a connection may take as much memory. With the default of 64 KiB in HTTP/2, each
 * round trip would carry no more than that.
 */
export const windowBytes: number = 16 * 1024 * 1024;
