//! hybrid.rs: sparse vectors, BM25 and hybrid search with the official Rust client.

use qdrant_client::Payload;
use qdrant_client::qdrant::{
    CreateCollectionBuilder, Distance, Document, Fusion, Modifier, NamedVectors, PointStruct, PrefetchQueryBuilder,
    Query, SparseVectorParamsBuilder, SparseVectorsConfigBuilder, UpsertPointsBuilder, Vector, VectorInput,
    VectorParamsBuilder, VectorsConfigBuilder,
};

use crate::{NAME, client, query, request, scored};

fn bm25(text: &str) -> Document {
    Document::new(text, "Qdrant/bm25")
}

fn point(i: u32, text: &str) -> PointStruct {
    let vectors = NamedVectors::default()
        .add_vector("dense", vec![i as f32, 1.0])
        .add_vector("words", bm25(text))
        .add_vector("terms", Vector::new_sparse(vec![u32::MAX, i], vec![i as f32 + 1.0, 1.0]));
    PointStruct::new(u64::from(i), vectors, Payload::new())
}

async fn filled() {
    let mut dense = VectorsConfigBuilder::default();
    dense.add_named_vector_params("dense", VectorParamsBuilder::new(2, Distance::Euclid));
    let mut sparse = SparseVectorsConfigBuilder::default();
    sparse.add_named_vector_params("words", SparseVectorParamsBuilder::default().modifier(Modifier::Idf));
    sparse.add_named_vector_params("terms", SparseVectorParamsBuilder::default());
    client().delete_collection(NAME).await.unwrap();
    let collection = CreateCollectionBuilder::new(NAME).vectors_config(dense).sparse_vectors_config(sparse);
    client().create_collection(collection).await.unwrap();
    let points = vec![point(0, "A red fox"), point(1, "Foxes hunt foxes"), point(2, "Blue sky")];
    client().upsert_points(UpsertPointsBuilder::new(NAME, points).wait(true)).await.unwrap();
}

pub async fn search() {
    filled().await;
    let last = Query::new_nearest(VectorInput::new_sparse(vec![u32::MAX], vec![2.0]));
    let hits = query(request().query(last).using("terms")).await;
    assert_eq!(hits[0].score, 6.0);
    assert_eq!(scored(hits), [2, 1, 0]);

    let words = PrefetchQueryBuilder::default().query(Query::new_nearest(bm25("fox"))).using("words");
    let dense = PrefetchQueryBuilder::default().query(vec![2.0, 1.0]).using("dense").limit(2u64);
    let fused = request().add_prefetch(words).add_prefetch(dense).query(Query::new_fusion(Fusion::Rrf));
    assert_eq!(scored(query(fused).await), [1, 2, 0]);
}
