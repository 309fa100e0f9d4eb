// The messages of etcd's Lock and Election services.
import { type Encodable, message, type MessageType } from '../wire/message.js';
import { KeyValue, ResponseHeader } from '../wire/schema.js';

/** Also the request of Lock, which has no value, and of Leader and Observe, which have only a name. */
export interface CampaignRequest {
  name: Uint8Array;
  lease: number;
  value: Uint8Array;
}
export const CampaignRequest: MessageType<CampaignRequest> = message<CampaignRequest>({
  name: [1, 'bytes'],
  lease: [2, 'int'],
  value: [3, 'bytes'],
});

export interface LockResponse {
  header: Encodable<ResponseHeader> | undefined;
  key: Uint8Array;
}
export const LockResponse: MessageType<LockResponse> = message<LockResponse>({
  header: [1, () => ResponseHeader],
  key: [2, 'bytes'],
});

export interface UnlockRequest {
  key: Uint8Array;
}
export const UnlockRequest: MessageType<UnlockRequest> = message<UnlockRequest>({ key: [1, 'bytes'] });

export interface LeaderKey {
  name: Uint8Array;
  key: Uint8Array;
  /** The revision at which the key was created. */
  rev: number;
  lease: number;
}
const LeaderKey: MessageType<LeaderKey> = message<LeaderKey>({
  name: [1, 'bytes'],
  key: [2, 'bytes'],
  rev: [3, 'int'],
  lease: [4, 'int'],
});

export interface CampaignResponse {
  header: Encodable<ResponseHeader> | undefined;
  leader: LeaderKey | undefined;
}
export const CampaignResponse: MessageType<CampaignResponse> = message<CampaignResponse>({
  header: [1, () => ResponseHeader],
  leader: [2, () => LeaderKey],
});

/** Also the request of Resign, which has no value. */
export interface ProclaimRequest {
  leader: LeaderKey | undefined;
  value: Uint8Array;
}
export const ProclaimRequest: MessageType<ProclaimRequest> = message<ProclaimRequest>({
  leader: [1, () => LeaderKey],
  value: [2, 'bytes'],
});

export interface LeaderResponse {
  header: Encodable<ResponseHeader> | undefined;
  kv: Encodable<KeyValue> | undefined;
}
export const LeaderResponse: MessageType<LeaderResponse> = message<LeaderResponse>({
  header: [1, () => ResponseHeader],
  kv: [2, () => KeyValue],
});
