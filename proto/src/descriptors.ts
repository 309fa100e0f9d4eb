import { descriptors } from './generated/descriptors.js';

/** A .proto file for the reflection service of a gRPC server. */
export interface FileDescriptor {
  /** Path below the root of the .proto files, such as `kv/v1/kv.proto`. */
  readonly name: string;
  /** A serialized google.protobuf.FileDescriptorProto. */
  readonly bytes: Uint8Array;
}

/** The .proto files of this package by name. */
export const fileDescriptors: ReadonlyMap<string, FileDescriptor> = new Map(
  descriptors.map(([name, base64]) => [name, { name, bytes: Uint8Array.fromBase64(base64) }]),
);
