# SPDX-License-Identifier: Apache-2.0
"""Runs unmodified clients of YOURLS and Shlink. The arguments are the API's URL and a member's new key."""
import asyncio
import os
import sys
from unittest import TestCase

import pyourls3
import yourls
from mcp import ClientSession, StdioServerParameters
from mcp.client.stdio import stdio_client

base_url, key = sys.argv[1:]
check = TestCase()


def run_yourls() -> None:
    client = yourls.YOURLSClient(f"{base_url}/yourls-api.php", signature=key)
    link = client.shorten("https://example.org/1", title="Grüße & more")
    check.assertEqual(link.title, "Grüße & more")
    check.assertEqual(client.expand(link.shorturl), link.url)
    check.assertEqual(client.url_stats(link.keyword).date, link.date)
    for order in ("top", "bottom", "rand", "last"):
        links, _ = client.stats(order, limit=1)
        check.assertEqual(links[0].shorturl, link.shorturl)
    # Since YOURLS 1.9, a duplicate has the status 400, which this client reports as an HTTP error.
    check.assertRaises(yourls.YOURLSHTTPError, client.shorten, link.url)
    check.assertRaises(yourls.YOURLSNoLoopError, client.shorten, link.shorturl)
    check.assertRaises(yourls.YOURLSNoURLError, client.shorten, "")
    check.assertEqual(client.db_stats().total_links, 1)


def run_pyourls3() -> None:
    errors = pyourls3.exceptions
    check.assertRaises(errors.Pyourls3APIError, pyourls3.Yourls, base_url, key="wrong")
    client = pyourls3.Yourls(base_url, user="ann", passwd=key)
    url = "https://example.org/2"
    check.assertEqual(client.expand(client.shorten(url, keyword="two")["shorturl"]), url)
    check.assertEqual(client.url_stats("two")["clicks"], 0)
    check.assertRaises(errors.Pyourls3URLAlreadyExistsError, client.shorten, url)
    check.assertRaises(errors.Pyourls3APIError, client.expand, "missing")
    check.assertEqual(client.stats()["total_links"], 2)


async def run_mcp_shlink() -> None:
    env = {**os.environ, "SHLINK_BASE_URL": base_url, "SHLINK_API_KEY": key}
    server = StdioServerParameters(command=sys.executable, args=["-m", "mcp_shlink.server"], env=env)
    async with stdio_client(server) as streams, ClientSession(*streams) as session:
        await session.initialize()

        async def call(tool: str, **arguments: object) -> dict:
            result = await session.call_tool(tool, arguments)
            check.assertFalse(result.isError, result.content)
            return result.structuredContent

        await call("create_short_url", long_url="https://example.org/3", custom_slug="three", tags=["a"], max_visits=5)
        check.assertEqual((await call("get_short_url", short_code="three"))["meta"]["maxVisits"], 5)
        check.assertEqual((await call("list_short_urls"))["data"][0]["tags"], ["a"])
        # The client reads `data`, but Shlink's API specifies `tags.data`.
        check.assertEqual((await call("list_tags"))["data"], [])
        await call("delete_short_url", short_code="three")
        check.assertEqual((await call("list_short_urls"))["pagination"]["totalItems"], 2)


run_yourls()
run_pyourls3()
asyncio.run(run_mcp_shlink())
