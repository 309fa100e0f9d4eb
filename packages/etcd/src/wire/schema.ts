// The messages of etcd's v3 API that this package serves. Each name is both a type and its description for the codecs.
import { type Encodable, type Id, message, type MessageType } from './message.js';

const repeated = true;
const oneof = true;

export type EmptyRequest = object;
export const EmptyRequest: MessageType<EmptyRequest> = message<EmptyRequest>({});

export interface ResponseHeader {
  clusterId: number;
  memberId: number;
  revision: number;
  raftTerm: number;
}
export const ResponseHeader: MessageType<ResponseHeader> = message<ResponseHeader>({
  clusterId: [1, 'int'],
  memberId: [2, 'int'],
  revision: [3, 'int'],
  raftTerm: [4, 'int'],
});

export interface KeyValue {
  key: Uint8Array;
  createRevision: number;
  modRevision: number;
  version: number;
  value: Uint8Array;
  lease: number;
}
export const KeyValue: MessageType<KeyValue> = message<KeyValue>({
  key: [1, 'bytes'],
  createRevision: [2, 'int'],
  modRevision: [3, 'int'],
  version: [4, 'int'],
  value: [5, 'bytes'],
  lease: [6, 'int'],
});

export interface RangeRequest {
  key: Uint8Array;
  rangeEnd: Uint8Array;
  limit: number;
  revision: number;
  sortOrder: number;
  sortTarget: number;
  serializable: boolean;
  keysOnly: boolean;
  countOnly: boolean;
  minModRevision: number;
  maxModRevision: number;
  minCreateRevision: number;
  maxCreateRevision: number;
}
export const RangeRequest: MessageType<RangeRequest> = message<RangeRequest>({
  key: [1, 'bytes'],
  rangeEnd: [2, 'bytes'],
  limit: [3, 'int'],
  revision: [4, 'int'],
  sortOrder: [5, ['NONE', 'ASCEND', 'DESCEND']],
  sortTarget: [6, ['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE']],
  serializable: [7, 'bool'],
  keysOnly: [8, 'bool'],
  countOnly: [9, 'bool'],
  minModRevision: [10, 'int'],
  maxModRevision: [11, 'int'],
  minCreateRevision: [12, 'int'],
  maxCreateRevision: [13, 'int'],
});

export interface RangeResponse {
  header: Encodable<ResponseHeader> | undefined;
  kvs: readonly Encodable<KeyValue>[];
  more: boolean;
  count: number;
}
export const RangeResponse: MessageType<RangeResponse> = message<RangeResponse>({
  header: [1, () => ResponseHeader],
  kvs: [2, () => KeyValue, { repeated }],
  more: [3, 'bool'],
  count: [4, 'int'],
});

export interface PutRequest {
  key: Uint8Array;
  value: Uint8Array;
  lease: number;
  prevKv: boolean;
  ignoreValue: boolean;
  ignoreLease: boolean;
}
export const PutRequest: MessageType<PutRequest> = message<PutRequest>({
  key: [1, 'bytes'],
  value: [2, 'bytes'],
  lease: [3, 'int'],
  prevKv: [4, 'bool'],
  ignoreValue: [5, 'bool'],
  ignoreLease: [6, 'bool'],
});

export interface PutResponse {
  header: Encodable<ResponseHeader> | undefined;
  prevKv: Encodable<KeyValue> | undefined;
}
export const PutResponse: MessageType<PutResponse> = message<PutResponse>({
  header: [1, () => ResponseHeader],
  prevKv: [2, () => KeyValue],
});

export interface DeleteRangeRequest {
  key: Uint8Array;
  rangeEnd: Uint8Array;
  prevKv: boolean;
}
export const DeleteRangeRequest: MessageType<DeleteRangeRequest> = message<DeleteRangeRequest>({
  key: [1, 'bytes'],
  rangeEnd: [2, 'bytes'],
  prevKv: [3, 'bool'],
});

export interface DeleteRangeResponse {
  header: Encodable<ResponseHeader> | undefined;
  deleted: number;
  prevKvs: readonly Encodable<KeyValue>[];
}
export const DeleteRangeResponse: MessageType<DeleteRangeResponse> = message<DeleteRangeResponse>({
  header: [1, () => ResponseHeader],
  deleted: [2, 'int'],
  prevKvs: [3, () => KeyValue, { repeated }],
});

export interface Compare {
  result: number;
  target: number;
  key: Uint8Array;
  version: number | undefined;
  createRevision: number | undefined;
  modRevision: number | undefined;
  value: Uint8Array | undefined;
  lease: number | undefined;
  rangeEnd: Uint8Array;
}
export const Compare: MessageType<Compare> = message<Compare>({
  result: [1, ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL']],
  target: [2, ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE']],
  key: [3, 'bytes'],
  version: [4, 'int', { oneof }],
  createRevision: [5, 'int', { oneof }],
  modRevision: [6, 'int', { oneof }],
  value: [7, 'bytes', { oneof }],
  lease: [8, 'int', { oneof }],
  rangeEnd: [64, 'bytes'],
});

export interface RequestOp {
  requestRange: RangeRequest | undefined;
  requestPut: PutRequest | undefined;
  requestDeleteRange: DeleteRangeRequest | undefined;
  requestTxn: TxnRequest | undefined;
}
export const RequestOp: MessageType<RequestOp> = message<RequestOp>({
  requestRange: [1, () => RangeRequest, { oneof }],
  requestPut: [2, () => PutRequest, { oneof }],
  requestDeleteRange: [3, () => DeleteRangeRequest, { oneof }],
  requestTxn: [4, () => TxnRequest, { oneof }],
});

export interface ResponseOp {
  responseRange: Encodable<RangeResponse> | undefined;
  responsePut: Encodable<PutResponse> | undefined;
  responseDeleteRange: Encodable<DeleteRangeResponse> | undefined;
  responseTxn: Encodable<TxnResponse> | undefined;
}
export const ResponseOp: MessageType<ResponseOp> = message<ResponseOp>({
  responseRange: [1, () => RangeResponse, { oneof }],
  responsePut: [2, () => PutResponse, { oneof }],
  responseDeleteRange: [3, () => DeleteRangeResponse, { oneof }],
  responseTxn: [4, () => TxnResponse, { oneof }],
});

export interface TxnRequest {
  compare: readonly Compare[];
  success: readonly RequestOp[];
  failure: readonly RequestOp[];
}
export const TxnRequest: MessageType<TxnRequest> = message<TxnRequest>({
  compare: [1, () => Compare, { repeated }],
  success: [2, () => RequestOp, { repeated }],
  failure: [3, () => RequestOp, { repeated }],
});

export interface TxnResponse {
  header: Encodable<ResponseHeader> | undefined;
  succeeded: boolean;
  responses: readonly Encodable<ResponseOp>[];
}
export const TxnResponse: MessageType<TxnResponse> = message<TxnResponse>({
  header: [1, () => ResponseHeader],
  succeeded: [2, 'bool'],
  responses: [3, () => ResponseOp, { repeated }],
});

export interface CompactionRequest {
  revision: number;
  physical: boolean;
}
export const CompactionRequest: MessageType<CompactionRequest> = message<CompactionRequest>({
  revision: [1, 'int'],
  physical: [2, 'bool'],
});

export interface HeaderResponse {
  header: Encodable<ResponseHeader> | undefined;
}
export const HeaderResponse: MessageType<HeaderResponse> = message<HeaderResponse>({
  header: [1, () => ResponseHeader],
});

export interface WatchRequest {
  createRequest: WatchCreateRequest | undefined;
  cancelRequest: WatchCancelRequest | undefined;
  progressRequest: EmptyRequest | undefined;
}
export const WatchRequest: MessageType<WatchRequest> = message<WatchRequest>({
  createRequest: [1, () => WatchCreateRequest, { oneof }],
  cancelRequest: [2, () => WatchCancelRequest, { oneof }],
  progressRequest: [3, () => EmptyRequest, { oneof }],
});

export interface WatchCreateRequest {
  key: Uint8Array;
  rangeEnd: Uint8Array;
  startRevision: number;
  progressNotify: boolean;
  filters: readonly number[];
  prevKv: boolean;
  watchId: Id;
  fragment: boolean;
}
export const WatchCreateRequest: MessageType<WatchCreateRequest> = message<WatchCreateRequest>({
  key: [1, 'bytes'],
  rangeEnd: [2, 'bytes'],
  startRevision: [3, 'int'],
  progressNotify: [4, 'bool'],
  filters: [5, ['NOPUT', 'NODELETE'], { repeated }],
  prevKv: [6, 'bool'],
  watchId: [7, 'id'],
  fragment: [8, 'bool'],
});

export interface WatchCancelRequest {
  watchId: Id;
}
export const WatchCancelRequest: MessageType<WatchCancelRequest> = message<WatchCancelRequest>({ watchId: [1, 'id'] });

export interface WatchEvent {
  type: number;
  kv: Encodable<KeyValue> | undefined;
  prevKv: Encodable<KeyValue> | undefined;
}
export const WatchEvent: MessageType<WatchEvent> = message<WatchEvent>({
  type: [1, ['PUT', 'DELETE']],
  kv: [2, () => KeyValue],
  prevKv: [3, () => KeyValue],
});

export interface WatchResponse {
  header: Encodable<ResponseHeader> | undefined;
  watchId: Id;
  created: boolean;
  canceled: boolean;
  compactRevision: number;
  cancelReason: string;
  fragment: boolean;
  events: readonly Encodable<WatchEvent>[];
}
export const WatchResponse: MessageType<WatchResponse> = message<WatchResponse>({
  header: [1, () => ResponseHeader],
  watchId: [2, 'id'],
  created: [3, 'bool'],
  canceled: [4, 'bool'],
  compactRevision: [5, 'int'],
  cancelReason: [6, 'string'],
  fragment: [7, 'bool'],
  events: [11, () => WatchEvent, { repeated }],
});

export interface LeaseGrantRequest {
  ttl: number;
  id: Id;
}
export const LeaseGrantRequest: MessageType<LeaseGrantRequest> = message<LeaseGrantRequest>({
  ttl: [1, 'int', { json: 'TTL' }],
  id: [2, 'id', { json: 'ID' }],
});

export interface LeaseRequest {
  id: Id;
}
export const LeaseRequest: MessageType<LeaseRequest> = message<LeaseRequest>({ id: [1, 'id', { json: 'ID' }] });

export interface LeaseResponse {
  header: Encodable<ResponseHeader> | undefined;
  id: Id;
  ttl: number;
}
export const LeaseResponse: MessageType<LeaseResponse> = message<LeaseResponse>({
  header: [1, () => ResponseHeader],
  id: [2, 'id', { json: 'ID' }],
  ttl: [3, 'int', { json: 'TTL' }],
});

export interface LeaseTimeToLiveRequest {
  id: Id;
  keys: boolean;
}
export const LeaseTimeToLiveRequest: MessageType<LeaseTimeToLiveRequest> = message<LeaseTimeToLiveRequest>({
  id: [1, 'id', { json: 'ID' }],
  keys: [2, 'bool'],
});

export interface LeaseTimeToLiveResponse {
  header: Encodable<ResponseHeader> | undefined;
  id: Id;
  ttl: number;
  grantedTtl: number;
  keys: readonly Uint8Array[];
}
export const LeaseTimeToLiveResponse: MessageType<LeaseTimeToLiveResponse> = message<LeaseTimeToLiveResponse>({
  header: [1, () => ResponseHeader],
  id: [2, 'id', { json: 'ID' }],
  ttl: [3, 'int', { json: 'TTL' }],
  grantedTtl: [4, 'int', { json: 'grantedTTL' }],
  keys: [5, 'bytes', { repeated }],
});

export interface LeaseStatus {
  id: Id;
}
export const LeaseStatus: MessageType<LeaseStatus> = message<LeaseStatus>({ id: [1, 'id', { json: 'ID' }] });

export interface LeaseLeasesResponse {
  header: Encodable<ResponseHeader> | undefined;
  leases: readonly Encodable<LeaseStatus>[];
}
export const LeaseLeasesResponse: MessageType<LeaseLeasesResponse> = message<LeaseLeasesResponse>({
  header: [1, () => ResponseHeader],
  leases: [2, () => LeaseStatus, { repeated }],
});

export interface StatusResponse {
  header: Encodable<ResponseHeader> | undefined;
  version: string;
  dbSize: number;
  leader: number;
  raftIndex: number;
  raftTerm: number;
  raftAppliedIndex: number;
  errors: readonly string[];
  dbSizeInUse: number;
  isLearner: boolean;
}
export const StatusResponse: MessageType<StatusResponse> = message<StatusResponse>({
  header: [1, () => ResponseHeader],
  version: [2, 'string'],
  dbSize: [3, 'int', { json: 'dbSize' }],
  leader: [4, 'int'],
  raftIndex: [5, 'int', { json: 'raftIndex' }],
  raftTerm: [6, 'int', { json: 'raftTerm' }],
  raftAppliedIndex: [7, 'int', { json: 'raftAppliedIndex' }],
  errors: [8, 'string', { repeated }],
  dbSizeInUse: [9, 'int', { json: 'dbSizeInUse' }],
  isLearner: [10, 'bool', { json: 'isLearner' }],
});

export interface Member {
  id: number;
  name: string;
  peerUrls: readonly string[];
  clientUrls: readonly string[];
  isLearner: boolean;
}
export const Member: MessageType<Member> = message<Member>({
  id: [1, 'int', { json: 'ID' }],
  name: [2, 'string'],
  peerUrls: [3, 'string', { repeated, json: 'peerURLs' }],
  clientUrls: [4, 'string', { repeated, json: 'clientURLs' }],
  isLearner: [5, 'bool', { json: 'isLearner' }],
});

export interface MemberListResponse {
  header: Encodable<ResponseHeader> | undefined;
  members: readonly Encodable<Member>[];
}
export const MemberListResponse: MessageType<MemberListResponse> = message<MemberListResponse>({
  header: [1, () => ResponseHeader],
  members: [2, () => Member, { repeated }],
});

export interface AlarmRequest {
  action: number;
}
export const AlarmRequest: MessageType<AlarmRequest> = message<AlarmRequest>({
  action: [1, ['GET', 'ACTIVATE', 'DEACTIVATE']],
});

export interface AuthenticateRequest {
  name: string;
  password: string;
}
export const AuthenticateRequest: MessageType<AuthenticateRequest> = message<AuthenticateRequest>({
  name: [1, 'string'],
  password: [2, 'string'],
});

export interface AuthenticateResponse {
  header: Encodable<ResponseHeader> | undefined;
  token: string;
}
export const AuthenticateResponse: MessageType<AuthenticateResponse> = message<AuthenticateResponse>({
  header: [1, () => ResponseHeader],
  token: [2, 'string'],
});
