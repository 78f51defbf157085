"""What the examples share: a client, and spans that become the parents of vecextd's spans."""

import os
from collections.abc import Iterator
from contextlib import contextmanager

from opentelemetry import propagate
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
from qdrant_client import QdrantClient
from qdrant_client.context_headers import headers

# With cloud_inference, the client leaves BM25 to the server. No text goes anywhere else.
client = QdrantClient(os.environ.get("QDRANT_URL", "http://localhost:6333"), cloud_inference=True)

provider = TracerProvider(resource=Resource.create({"service.name": "example"}))
provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
tracer = provider.get_tracer("example")


@contextmanager
def span(name: str) -> Iterator[None]:
    """Requests within this block carry the span in their `traceparent` header."""
    with tracer.start_as_current_span(name):
        carrier: dict[str, str] = {}
        propagate.inject(carrier)
        with headers(carrier):
            yield
