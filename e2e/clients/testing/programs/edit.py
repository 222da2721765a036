# SPDX-License-Identifier: Apache-2.0
"""Reads one edit per line, sends it with the generated function and model, and prints the response."""

import importlib
import json
import os
import re
import sys
import typing

import attrs
from shortlink_client import AuthenticatedClient
from shortlink_client.types import Unset


def parsed(model, value):
    if isinstance(value, list):
        return [parsed(typing.get_args(model)[0], item) for item in value]
    return model.from_dict(value)


def constructed(value):
    """Builds a model again as a program would, so that the fields that it lacks get the constructor's defaults."""
    if isinstance(value, list):
        return [constructed(item) for item in value]
    if not attrs.has(type(value)):
        return value
    fields = {field.name: getattr(value, field.name) for field in attrs.fields(type(value)) if field.init}
    return type(value)(**{name: constructed(field) for name, field in fields.items() if not isinstance(field, Unset)})


client = AuthenticatedClient(base_url=os.environ["SHORTLINK_API"], token=os.environ["SHORTLINK_TOKEN"])
for line in sys.stdin:
    edit = json.loads(line)
    name = re.sub("[A-Z]", lambda letter: f"_{letter[0].lower()}", edit["operation"])
    send = importlib.import_module(f"shortlink_client.api.{edit['tag']}.{name}").sync_detailed
    body = constructed(parsed(typing.get_type_hints(send)["body"], edit["body"]))
    response = send(*edit["path"], client=client, body=body)
    print(int(response.status_code), response.content.decode(), flush=True)
