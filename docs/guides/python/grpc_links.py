# SPDX-License-Identifier: Apache-2.0
"""Creates a link over gRPC, and handles an error."""

import os
import uuid

import grpc
from shortlink.links.v1 import links_pb2, links_pb2_grpc

channel = grpc.insecure_channel(os.environ.get("SHORTLINK_GRPC", "127.0.0.1:7600"))
links = links_pb2_grpc.LinksServiceStub(channel)
metadata = [("authorization", f"Bearer {os.environ.get('SHORTLINK_TOKEN', 'none')}")]

link = links_pb2.NewLink(url="https://example.com/grpc")
request = links_pb2.CreateLinkRequest(link=link, idempotency_key=str(uuid.uuid4()))
print(links.CreateLink(request, metadata=metadata, timeout=15).link.url)

try:
    links.GetLink(links_pb2.GetLinkRequest(code="missing"), metadata=metadata, timeout=15)
except grpc.RpcError as error:
    print(error.code().name, dict(error.trailing_metadata()).get("shortlink-error-kind"))
