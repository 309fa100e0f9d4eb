// The messages of etcd's v3 API that this package serves.
import { type Decoded, defineMessages, type MessageTypes } from './message.js';

const tables = {
  EmptyRequest: {},
  ResponseHeader: {
    clusterId: [1, 'int'],
    memberId: [2, 'int'],
    revision: [3, 'int'],
    raftTerm: [4, 'int'],
  },
  KeyValue: {
    key: [1, 'bytes'],
    createRevision: [2, 'int'],
    modRevision: [3, 'int'],
    version: [4, 'int'],
    value: [5, 'bytes'],
    lease: [6, 'int'],
  },

  // KV
  RangeRequest: {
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
  },
  RangeResponse: {
    header: [1, 'ResponseHeader'],
    kvs: [2, 'KeyValue', { repeated: true }],
    more: [3, 'bool'],
    count: [4, 'int'],
  },
  PutRequest: {
    key: [1, 'bytes'],
    value: [2, 'bytes'],
    lease: [3, 'int'],
    prevKv: [4, 'bool'],
    ignoreValue: [5, 'bool'],
    ignoreLease: [6, 'bool'],
  },
  PutResponse: {
    header: [1, 'ResponseHeader'],
    prevKv: [2, 'KeyValue'],
  },
  DeleteRangeRequest: {
    key: [1, 'bytes'],
    rangeEnd: [2, 'bytes'],
    prevKv: [3, 'bool'],
  },
  DeleteRangeResponse: {
    header: [1, 'ResponseHeader'],
    deleted: [2, 'int'],
    prevKvs: [3, 'KeyValue', { repeated: true }],
  },
  Compare: {
    result: [1, ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL']],
    target: [2, ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE']],
    key: [3, 'bytes'],
    version: [4, 'int', { oneof: true }],
    createRevision: [5, 'int', { oneof: true }],
    modRevision: [6, 'int', { oneof: true }],
    value: [7, 'bytes', { oneof: true }],
    lease: [8, 'int', { oneof: true }],
    rangeEnd: [64, 'bytes'],
  },
  RequestOp: {
    requestRange: [1, 'RangeRequest', { oneof: true }],
    requestPut: [2, 'PutRequest', { oneof: true }],
    requestDeleteRange: [3, 'DeleteRangeRequest', { oneof: true }],
    requestTxn: [4, 'TxnRequest', { oneof: true }],
  },
  ResponseOp: {
    responseRange: [1, 'RangeResponse', { oneof: true }],
    responsePut: [2, 'PutResponse', { oneof: true }],
    responseDeleteRange: [3, 'DeleteRangeResponse', { oneof: true }],
    responseTxn: [4, 'TxnResponse', { oneof: true }],
  },
  TxnRequest: {
    compare: [1, 'Compare', { repeated: true }],
    success: [2, 'RequestOp', { repeated: true }],
    failure: [3, 'RequestOp', { repeated: true }],
  },
  TxnResponse: {
    header: [1, 'ResponseHeader'],
    succeeded: [2, 'bool'],
    responses: [3, 'ResponseOp', { repeated: true }],
  },
  CompactionRequest: {
    revision: [1, 'int'],
    physical: [2, 'bool'],
  },
  HeaderResponse: {
    header: [1, 'ResponseHeader'],
  },

  // Watch
  WatchRequest: {
    createRequest: [1, 'WatchCreateRequest', { oneof: true }],
    cancelRequest: [2, 'WatchCancelRequest', { oneof: true }],
    progressRequest: [3, 'EmptyRequest', { oneof: true }],
  },
  WatchCreateRequest: {
    key: [1, 'bytes'],
    rangeEnd: [2, 'bytes'],
    startRevision: [3, 'int'],
    progressNotify: [4, 'bool'],
    filters: [5, ['NOPUT', 'NODELETE'], { repeated: true }],
    prevKv: [6, 'bool'],
    watchId: [7, 'id'],
    fragment: [8, 'bool'],
  },
  WatchCancelRequest: { watchId: [1, 'id'] },
  WatchEvent: {
    type: [1, ['PUT', 'DELETE']],
    kv: [2, 'KeyValue'],
    prevKv: [3, 'KeyValue'],
  },
  WatchResponse: {
    header: [1, 'ResponseHeader'],
    watchId: [2, 'id'],
    created: [3, 'bool'],
    canceled: [4, 'bool'],
    compactRevision: [5, 'int'],
    cancelReason: [6, 'string'],
    fragment: [7, 'bool'],
    events: [11, 'WatchEvent', { repeated: true }],
  },

  // Lease
  LeaseGrantRequest: {
    ttl: [1, 'int', { json: 'TTL' }],
    id: [2, 'id', { json: 'ID' }],
  },
  LeaseRequest: { id: [1, 'id', { json: 'ID' }] },
  LeaseResponse: {
    header: [1, 'ResponseHeader'],
    id: [2, 'id', { json: 'ID' }],
    ttl: [3, 'int', { json: 'TTL' }],
  },
  LeaseTimeToLiveRequest: {
    id: [1, 'id', { json: 'ID' }],
    keys: [2, 'bool'],
  },
  LeaseTimeToLiveResponse: {
    header: [1, 'ResponseHeader'],
    id: [2, 'id', { json: 'ID' }],
    ttl: [3, 'int', { json: 'TTL' }],
    grantedTtl: [4, 'int', { json: 'grantedTTL' }],
    keys: [5, 'bytes', { repeated: true }],
  },
  LeaseStatus: { id: [1, 'id', { json: 'ID' }] },
  LeaseLeasesResponse: {
    header: [1, 'ResponseHeader'],
    leases: [2, 'LeaseStatus', { repeated: true }],
  },

  // Maintenance, Cluster and Auth
  StatusResponse: {
    header: [1, 'ResponseHeader'],
    version: [2, 'string'],
    dbSize: [3, 'int', { json: 'dbSize' }],
    leader: [4, 'int'],
    raftIndex: [5, 'int', { json: 'raftIndex' }],
    raftTerm: [6, 'int', { json: 'raftTerm' }],
    raftAppliedIndex: [7, 'int', { json: 'raftAppliedIndex' }],
    errors: [8, 'string', { repeated: true }],
    dbSizeInUse: [9, 'int', { json: 'dbSizeInUse' }],
    isLearner: [10, 'bool', { json: 'isLearner' }],
  },
  Member: {
    id: [1, 'int', { json: 'ID' }],
    name: [2, 'string'],
    peerUrls: [3, 'string', { repeated: true, json: 'peerURLs' }],
    clientUrls: [4, 'string', { repeated: true, json: 'clientURLs' }],
    isLearner: [5, 'bool', { json: 'isLearner' }],
  },
  MemberListResponse: {
    header: [1, 'ResponseHeader'],
    members: [2, 'Member', { repeated: true }],
  },
  AlarmRequest: {
    action: [1, ['GET', 'ACTIVATE', 'DEACTIVATE']],
  },
  AuthenticateRequest: {
    name: [1, 'string'],
    password: [2, 'string'],
  },
  AuthenticateResponse: {
    header: [1, 'ResponseHeader'],
    token: [2, 'string'],
  },

  // Lock and Election
  /** Also the request of Lock, which has no value, and of Leader and Observe, which have only a name. */
  CampaignRequest: {
    name: [1, 'bytes'],
    lease: [2, 'int'],
    value: [3, 'bytes'],
  },
  LockResponse: {
    header: [1, 'ResponseHeader'],
    key: [2, 'bytes'],
  },
  UnlockRequest: { key: [1, 'bytes'] },
  LeaderKey: {
    name: [1, 'bytes'],
    key: [2, 'bytes'],
    /** The revision at which the key was created. */
    rev: [3, 'int'],
    lease: [4, 'int'],
  },
  CampaignResponse: {
    header: [1, 'ResponseHeader'],
    leader: [2, 'LeaderKey'],
  },
  /** Also the request of Resign, which has no value. */
  ProclaimRequest: {
    leader: [1, 'LeaderKey'],
    value: [2, 'bytes'],
  },
  LeaderResponse: {
    header: [1, 'ResponseHeader'],
    kv: [2, 'KeyValue'],
  },
} as const;

export const schema: MessageTypes<typeof tables> = defineMessages(tables);

export type ResponseHeader = Decoded<typeof tables, 'ResponseHeader'>;
export type KeyValue = Decoded<typeof tables, 'KeyValue'>;
export type RangeRequest = Decoded<typeof tables, 'RangeRequest'>;
export type RangeResponse = Decoded<typeof tables, 'RangeResponse'>;
export type PutRequest = Decoded<typeof tables, 'PutRequest'>;
export type DeleteRangeRequest = Decoded<typeof tables, 'DeleteRangeRequest'>;
export type Compare = Decoded<typeof tables, 'Compare'>;
export type RequestOp = Decoded<typeof tables, 'RequestOp'>;
export type ResponseOp = Decoded<typeof tables, 'ResponseOp'>;
export type TxnRequest = Decoded<typeof tables, 'TxnRequest'>;
export type TxnResponse = Decoded<typeof tables, 'TxnResponse'>;
export type WatchRequest = Decoded<typeof tables, 'WatchRequest'>;
export type WatchCreateRequest = Decoded<typeof tables, 'WatchCreateRequest'>;
export type WatchEvent = Decoded<typeof tables, 'WatchEvent'>;
export type WatchResponse = Decoded<typeof tables, 'WatchResponse'>;
export type LeaseRequest = Decoded<typeof tables, 'LeaseRequest'>;
export type LeaseResponse = Decoded<typeof tables, 'LeaseResponse'>;
export type CampaignRequest = Decoded<typeof tables, 'CampaignRequest'>;
export type LeaderKey = Decoded<typeof tables, 'LeaderKey'>;
export type LeaderResponse = Decoded<typeof tables, 'LeaderResponse'>;
