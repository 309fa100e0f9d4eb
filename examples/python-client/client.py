"""Writes a key to the key-value store and reads it back, using only code generated from the .proto file."""

import os
import sys
import time

import grpc
from kv.v1 import kv_pb2 as kv

# The server is down, has no leader, or is overloaded, so a retry may succeed.
TRY_AGAIN = {
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.ABORTED,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.RESOURCE_EXHAUSTED,
}

# Servers that use tokens require one on every request.
TOKEN = os.environ.get("RAFT_TOKEN")
METADATA = [("authorization", "Bearer " + TOKEN)] if TOKEN else []


class Client:
    """Tries each server in turn. Writes carry a session and a sequence number, so each is applied exactly once."""

    def __init__(self, addresses):
        self.channels = [grpc.insecure_channel(address) for address in addresses]
        self.session = self.call("OpenSession", kv.OpenSessionRequest()).id
        self.sequence = 0

    def call(self, method, request, timeout=10.0):
        response = getattr(kv, method + "Response")
        deadline = time.monotonic() + timeout
        while True:
            # Any server accepts any request and forwards it to the leader if needed.
            send = self.channels[0].unary_unary(
                "/kv.v1.KV/" + method, type(request).SerializeToString, response.FromString
            )
            try:
                return send(request, timeout=2.0, metadata=METADATA)
            except grpc.RpcError as error:
                if error.code() not in TRY_AGAIN or time.monotonic() > deadline:
                    raise
                self.channels.append(self.channels.pop(0))
                time.sleep(0.05)

    def set(self, key, value):
        self.sequence += 1
        # All earlier responses have arrived, so the servers can discard their cached results.
        session = kv.Session(id=self.session, sequence=self.sequence, first_unacknowledged=self.sequence)
        return self.call("Set", kv.SetRequest(key=key, value=value, session=session)).revision

    def get(self, key):
        found = self.call("Get", kv.GetRequest(key=key))
        return found.value if found.found else None

    def close(self):
        self.call("CloseSession", kv.CloseSessionRequest(id=self.session))
        for channel in self.channels:
            channel.close()


if __name__ == "__main__":
    client = Client(sys.argv[1:] or ["127.0.0.1:7601", "127.0.0.1:7602", "127.0.0.1:7603"])
    client.set(b"greeting", "hello from Python".encode())
    print(client.get(b"greeting").decode())
    print(client.get(b"nothing"))
    client.close()
