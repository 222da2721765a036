# SPDX-License-Identifier: Apache-2.0
"""Verifies and prints the events of a webhook."""

import os
from http.server import BaseHTTPRequestHandler, HTTPServer

from shortlink_client.models import AuditEvent, WebhookRequest
from standardwebhooks import Webhook, WebhookVerificationError

webhook = Webhook(os.environ["WEBHOOK_SECRET"])


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            event = WebhookRequest.from_dict(webhook.verify(body, dict(self.headers)))
        except WebhookVerificationError:
            self.send_error(400)
            return
        if isinstance(event.data, AuditEvent):
            print(event.type_, event.data.subject, flush=True)
        self.send_response(204)
        self.end_headers()


HTTPServer(("127.0.0.1", int(os.environ.get("PORT", 8080))), Receiver).serve_forever()
