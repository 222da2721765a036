# SPDX-License-Identifier: Apache-2.0
"""Creates, edits and lists links, and prints the clicks of one. Usage: links.py CODE"""

import os
import random
import sys
import time
import uuid

import httpx
from shortlink_client import AuthenticatedClient
from shortlink_client.api.links import create_link, create_links, get_clicks, get_link, list_links, update_link
from shortlink_client.models import Link, LinkChanges, NewLink, NewLinks, Problem
from shortlink_client.types import UNSET


class RetryTransport(httpx.HTTPTransport):
    """Repeats reads, and writes that have an idempotency key."""

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        is_safe = request.method == "GET" or "Idempotency-Key" in request.headers
        for attempt in range(5 if is_safe else 0):
            delay = random.uniform(0, 0.2 * 2**attempt)
            try:
                response = super().handle_request(request)
                if response.status_code not in (408, 429, 502, 503, 504):
                    return response
                response.close()
                seconds = response.headers.get("Retry-After", "")
                delay += int(seconds) if seconds.isdigit() else 0
            except httpx.TransportError:
                pass
            time.sleep(delay)
        return super().handle_request(request)


client = AuthenticatedClient(
    base_url=os.environ.get("SHORTLINK_API", "http://127.0.0.1:7500"),
    token=os.environ.get("SHORTLINK_TOKEN", "none"),
    timeout=httpx.Timeout(15),
    raise_on_unexpected_status=True,
    httpx_args={"transport": RetryTransport()},
)


def checked(result):
    """The generated functions return a Problem instead of raising an exception."""
    if isinstance(result, Problem):
        raise RuntimeError(f"{result.type_}: {result.detail}")
    return result


def create_and_edit() -> Link:
    body = NewLink(url="https://example.com/invoices/17", password="open sesame", max_visits=3)
    link = checked(create_link.sync(client=client, body=body, idempotency_key=str(uuid.uuid4())))

    changes = LinkChanges(title="Invoice 17", max_visits=None)  # None removes the visit limit.
    link = checked(update_link.sync(link.code, client=client, body=changes, if_match=f'"{link.revision}"'))
    print(f"{link.title} has a password: {link.has_password}")
    return link


def create_batch() -> None:
    urls = ["https://example.com/a", "not a URL", "https://example.com/b"]
    body = NewLinks(links=[NewLink(url=url) for url in urls])
    batch = checked(create_links.sync(client=client, body=body, idempotency_key=str(uuid.uuid4())))
    for url, result in zip(urls, batch.results):
        if result.status >= 400:
            print(f"rejected {url}: {result.error.field}")


def print_links(creator_id: str) -> None:
    cursor = UNSET
    while True:
        page = checked(list_links.sync(client=client, creator_id=creator_id, limit=2, cursor=cursor))
        for link in page.links:
            print(link.url)
        cursor = page.next_cursor
        if not cursor:
            break


def print_clicks(code: str) -> None:
    result = get_link.sync(code, client=client)
    if isinstance(result, Problem) and result.type_.endswith("/not-found"):
        print(f"{code} does not exist")
        return
    stats = checked(get_clicks.sync(client=client, code=checked(result).code))
    print(f"clicks on {code}: {stats.total}")

    response = client.get_httpx_client().get("/api/v1/clicks", params={"code": code, "format": "csv"})
    print(response.raise_for_status().text)


created = create_and_edit()
create_batch()
print_links(created.creator_id)
print_clicks(sys.argv[1])
