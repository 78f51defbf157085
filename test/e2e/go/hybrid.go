// hybrid.go: sparse vectors, BM25 and hybrid search with the official Go client.

package main

import (
	"math"

	"github.com/qdrant/go-client/qdrant"
)

func bm25(text string) *qdrant.Document {
	return &qdrant.Document{Text: text, Model: "Qdrant/bm25", Options: qdrant.NewValueMap(map[string]any{"avg_len": 3})}
}

func filledWithTexts() {
	done(client.DeleteCollection(ctx, name))
	done(client.CreateCollection(ctx, &qdrant.CreateCollection{
		CollectionName: name,
		VectorsConfig: qdrant.NewVectorsConfigMap(map[string]*qdrant.VectorParams{
			"dense": {Size: 2, Distance: qdrant.Distance_Euclid}}),
		SparseVectorsConfig: qdrant.NewSparseVectorsConfig(map[string]*qdrant.SparseVectorParams{
			"words": {Modifier: qdrant.Modifier_Idf.Enum()}, "terms": {}}),
	}))
	var list []*qdrant.PointStruct
	for i, text := range []string{"A red fox", "Foxes hunt foxes", "Blue sky"} {
		list = append(list, &qdrant.PointStruct{
			Id: qdrant.NewIDNum(uint64(i)),
			Vectors: qdrant.NewVectorsMap(map[string]*qdrant.Vector{
				"dense": qdrant.NewVector(float32(i), 1),
				"words": qdrant.NewVectorDocument(bm25(text)),
				"terms": qdrant.NewVectorSparse([]uint32{math.MaxUint32, uint32(i)}, []float32{float32(i + 1), 1}),
			}),
		})
	}
	must(client.Upsert(ctx, &qdrant.UpsertPoints{CollectionName: name, Wait: wait, Points: list}))
}

func hybrid() {
	filledWithTexts()
	hits := query(&qdrant.QueryPoints{Query: qdrant.NewQuerySparse([]uint32{math.MaxUint32}, []float32{2}),
		Using: qdrant.PtrOf("terms"), WithVectors: qdrant.NewWithVectors(true)})
	same(ids(hits), []uint64{2, 1, 0})
	same(hits[0].GetScore(), float32(6))
	same(hits[0].GetVectors().GetVectors().GetVectors()["terms"].GetSparse().GetIndices(), []uint32{2, math.MaxUint32})

	fused := query(&qdrant.QueryPoints{Query: qdrant.NewQueryFusion(qdrant.Fusion_RRF), Prefetch: []*qdrant.PrefetchQuery{
		{Query: qdrant.NewQueryNearest(qdrant.NewVectorInputDocument(bm25("fox"))), Using: qdrant.PtrOf("words")},
		{Query: qdrant.NewQuery(2, 1), Using: qdrant.PtrOf("dense"), Limit: qdrant.PtrOf(uint64(2))},
	}})
	same(ids(fused), []uint64{1, 2, 0})
}
