// A second description of the protocol, independent of the server's, so that a wrong field number cannot cancel out.
import protobuf from 'protobufjs';

/** A message in the JSON form of etcd's gateway: bytes in base64, 64-bit integers as strings, and no default values. */
export interface Message {
  readonly [field: string]: Value | undefined;
}
export type Value = string | number | boolean | Message | readonly Value[];

const schema = `
syntax = "proto3";
message Header { int64 revision = 3; }
message Record {
  bytes key = 1; int64 create_revision = 2; int64 mod_revision = 3; int64 version = 4; bytes value = 5; int64 lease = 6;
}
message RangeRequest {
  enum Order { NONE = 0; ASCEND = 1; DESCEND = 2; }
  enum Target { KEY = 0; VERSION = 1; CREATE = 2; MOD = 3; VALUE = 4; }
  bytes key = 1; bytes range_end = 2; int64 limit = 3; int64 revision = 4; Order sort_order = 5; Target sort_target = 6;
  bool serializable = 7; bool keys_only = 8; bool count_only = 9; int64 min_mod_revision = 10;
  int64 max_mod_revision = 11; int64 min_create_revision = 12; int64 max_create_revision = 13;
}
message RangeResponse { Header header = 1; repeated Record kvs = 2; bool more = 3; int64 count = 4; }
message PutRequest {
  bytes key = 1; bytes value = 2; int64 lease = 3; bool prev_kv = 4; bool ignore_value = 5; bool ignore_lease = 6;
}
message PutResponse { Header header = 1; Record prev_kv = 2; }
message DeleteRangeRequest { bytes key = 1; bytes range_end = 2; bool prev_kv = 3; }
message DeleteRangeResponse { Header header = 1; int64 deleted = 2; repeated Record prev_kvs = 3; }
message Comparison {
  enum Result { EQUAL = 0; GREATER = 1; LESS = 2; NOT_EQUAL = 3; }
  enum Target { VERSION = 0; CREATE = 1; MOD = 2; VALUE = 3; LEASE = 4; }
  Result result = 1; Target target = 2; bytes key = 3; bytes range_end = 64;
  oneof operand { int64 version = 4; int64 create_revision = 5; int64 mod_revision = 6; bytes value = 7; int64 lease = 8; }
}
message Operation {
  oneof kind {
    RangeRequest request_range = 1; PutRequest request_put = 2; DeleteRangeRequest request_delete_range = 3;
    TxnRequest request_txn = 4;
  }
}
message Outcome {
  oneof kind {
    RangeResponse response_range = 1; PutResponse response_put = 2; DeleteRangeResponse response_delete_range = 3;
    TxnResponse response_txn = 4;
  }
}
message TxnRequest { repeated Comparison compare = 1; repeated Operation success = 2; repeated Operation failure = 3; }
message TxnResponse { Header header = 1; bool succeeded = 2; repeated Outcome responses = 3; }
message CompactRequest { int64 revision = 1; bool physical = 2; }
message CompactResponse { Header header = 1; }
message LeaseGrantRequest { int64 TTL = 1; }
message LeaseGrantResponse { Header header = 1; int64 ID = 2; int64 TTL = 3; string error = 4; }
message LeaseRevokeRequest { int64 ID = 1; }
message LeaseRevokeResponse { Header header = 1; }
message LeaseKeepAliveRequest { int64 ID = 1; }
message LeaseKeepAliveResponse { Header header = 1; int64 ID = 2; int64 TTL = 3; }
message LeaseTimeToLiveRequest { int64 ID = 1; bool keys = 2; }
message LeaseTimeToLiveResponse { Header header = 1; int64 ID = 2; int64 TTL = 3; int64 grantedTTL = 4; repeated bytes keys = 5; }
message LeaseLeasesRequest {}
message LeaseLeasesResponse { message Lease { int64 ID = 1; } Header header = 1; repeated Lease leases = 2; }
message LockRequest { bytes name = 1; int64 lease = 2; }
message LockResponse { Header header = 1; bytes key = 2; }
message UnlockRequest { bytes key = 1; }
message UnlockResponse { Header header = 1; }
message Candidate { bytes name = 1; bytes key = 2; int64 rev = 3; int64 lease = 4; }
message CampaignRequest { bytes name = 1; int64 lease = 2; bytes value = 3; }
message CampaignResponse { Header header = 1; Candidate leader = 2; }
message ProclaimRequest { Candidate leader = 1; bytes value = 2; }
message ProclaimResponse { Header header = 1; }
message ResignRequest { Candidate leader = 1; }
message ResignResponse { Header header = 1; }
message LeaderRequest { bytes name = 1; }
message LeaderResponse { Header header = 1; Record kv = 2; }
message ObserveRequest { bytes name = 1; }
message ObserveResponse { Header header = 1; Record kv = 2; }
message WatchRequest {
  enum Filter { NOPUT = 0; NODELETE = 1; }
  message Create {
    bytes key = 1; bytes range_end = 2; int64 start_revision = 3; repeated Filter filters = 5; bool prev_kv = 6;
    int64 watch_id = 7;
  }
  message Cancel { int64 watch_id = 1; }
  oneof kind { Create create_request = 1; Cancel cancel_request = 2; }
}
message WatchResponse {
  enum Type { PUT = 0; DELETE = 1; }
  message Event { Type type = 1; Record kv = 2; Record prev_kv = 3; }
  Header header = 1; int64 watch_id = 2; bool created = 3; bool canceled = 4; int64 compact_revision = 5;
  string cancel_reason = 6; repeated Event events = 11;
}`;

const { root } = protobuf.parse(schema, { keepCase: true });

export function encodeRequest(method: string, request: Message): Uint8Array {
  const type = root.lookupType(`${method}Request`);
  return type.encode(type.fromObject(request)).finish();
}

export function decodeResponse(method: string, bytes: Uint8Array): Message {
  const type = root.lookupType(`${method}Response`);
  return type.toObject(type.decode(bytes), { longs: String, bytes: String, enums: String });
}
