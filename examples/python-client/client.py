"""Registers a service instance in the key-value store and watches the registry, using an etcd client."""

import sys

import etcd3

host, port = sys.argv[1].rsplit(":", 1)

# The client is not closed, because its watch thread would then fail while it tries to reconnect.
client = etcd3.client(host, int(port), timeout=10)

# The key is deleted with its lease. A real service calls lease.refresh() every few seconds.
lease = client.lease(30)
registered = client.put("services/web/1", "10.0.0.1:8080", lease=lease)

for value, metadata in client.get_prefix("services/web/"):
    print("found", metadata.key.decode(), value.decode())

# Starting at a known revision means that no change is missed.
events, cancel = client.watch_prefix("services/web/", start_revision=registered.header.revision + 1)
lease.revoke()
for event in events:
    if isinstance(event, etcd3.events.DeleteEvent):
        print("gone", event.key.decode())
        cancel()
