//! rag.rs: the search of rag.py in Rust, over gRPC. It reads the collection that rag.py has filled.

use std::collections::HashMap;
use std::env;
use std::error::Error;

use opentelemetry::Context;
use opentelemetry::propagation::TextMapPropagator;
use opentelemetry::trace::{TraceContextExt, Tracer, TracerProvider};
use opentelemetry_otlp::SpanExporter;
use opentelemetry_sdk::{Resource, propagation::TraceContextPropagator, trace::SdkTracerProvider};
use qdrant_client::Qdrant;
use qdrant_client::qdrant::{Condition, Document, Filter, Fusion, PrefetchQueryBuilder, Query, QueryPointsBuilder};

const SIZE: u32 = 4093;
const QUESTION: &str = "How do I reset my pasword?";

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let provider = SdkTracerProvider::builder()
        .with_resource(Resource::builder().with_service_name("example").build())
        .with_batch_exporter(SpanExporter::builder().with_http().build()?)
        .build();
    let url = env::var("QDRANT_GRPC_URL").unwrap_or("http://localhost:6334".into());
    let client = Qdrant::from_url(&url).skip_compatibility_check().build()?;

    let context = Context::new().with_span(provider.tracer("example").start("retrieve"));
    let found = traced(&client, &context).query(search(QUESTION, "router")).await?;
    context.span().end();

    println!("Answer from these articles only, and cite them by number.\n");
    for point in found.result {
        println!("[{}] {}", point.get("number"), point.get("text").as_str().ok_or("an article has no text")?);
    }
    println!("\nQuestion: {QUESTION}");
    Ok(provider.shutdown()?)
}

/// A client whose requests name the context's span as their parent. It shares the connections of `client`.
fn traced(client: &Qdrant, context: &Context) -> Qdrant {
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject_context(context, &mut headers);
    headers.into_iter().fold(client.clone(), |client, (name, value)| client.with_header(name, value))
}

fn search(question: &str, product: &str) -> QueryPointsBuilder {
    let by_words = Query::new_nearest(Document::new(question, "Qdrant/bm25"));
    QueryPointsBuilder::new("example_articles")
        .add_prefetch(PrefetchQueryBuilder::default().query(by_words).using("words").limit(5u64))
        .add_prefetch(PrefetchQueryBuilder::default().query(embed(question)).using("dense").limit(5u64))
        .query(Query::new_fusion(Fusion::Rrf))
        .filter(Filter::must([Condition::matches("product", product.to_string()), Condition::matches("public", true)]))
        .limit(2)
        .with_payload(true)
}

/// The same vectors as those of `embed` in rag.py.
fn embed(text: &str) -> Vec<f32> {
    let mut vector = vec![0.0; SIZE as usize];
    for triple in text.to_lowercase().as_bytes().windows(3) {
        vector[(u32::from_be_bytes([0, triple[0], triple[1], triple[2]]) % SIZE) as usize] = 1.0;
    }
    vector
}
