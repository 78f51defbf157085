// Hybrid.java: sparse vectors, BM25 and hybrid search with the official Java client.

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.fusion;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorFactory.vector;
import static io.qdrant.client.VectorsFactory.namedVectors;
import static io.qdrant.client.WithVectorsSelectorFactory.enable;

import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.Modifier;
import io.qdrant.client.grpc.Collections.SparseVectorConfig;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorParamsMap;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Points.Document;
import io.qdrant.client.grpc.Points.Fusion;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ScoredPoint;
import java.util.List;
import java.util.Map;

final class Hybrid {
	private static final String NAME = "java hybrid";
	private static final int LAST = Integer.parseUnsignedInt("4294967295");

	static void run(QdrantClient client) throws Exception {
		client.createCollectionAsync(collection()).get();
		client.upsertAsync(NAME, List.of(point(0, "A red fox"), point(1, "Foxes hunt foxes"), point(2, "Blue sky"))).get();

		QueryPoints sparse = QueryPoints.newBuilder().setCollectionName(NAME)
				.setQuery(nearest(List.of(2f), List.of(LAST))).setUsing("terms").setWithVectors(enable(true)).build();
		ScoredPoint best = client.queryAsync(sparse).get().get(0);
		Tap.same(best.getScore(), 6f);
		Tap.same(best.getVectors().getVectors().getVectorsOrThrow("terms").getSparse().getIndicesList(), List.of(2, LAST));

		QueryPoints fused = QueryPoints.newBuilder().setCollectionName(NAME).setQuery(fusion(Fusion.RRF))
				.addPrefetch(PrefetchQuery.newBuilder().setQuery(nearest(bm25("fox"))).setUsing("words"))
				.addPrefetch(PrefetchQuery.newBuilder().setQuery(nearest(2f, 1f)).setUsing("dense").setLimit(2)).build();
		Tap.same(client.queryAsync(fused).get().stream().map(hit -> hit.getId().getNum()).toList(), List.of(1L, 2L, 0L));
		client.deleteCollectionAsync(NAME).get();
	}

	private static CreateCollection collection() {
		VectorParams dense = VectorParams.newBuilder().setSize(2).setDistance(Distance.Euclid).build();
		return CreateCollection.newBuilder().setCollectionName(NAME)
				.setVectorsConfig(VectorsConfig.newBuilder().setParamsMap(VectorParamsMap.newBuilder().putMap("dense", dense)))
				.setSparseVectorsConfig(SparseVectorConfig.newBuilder()
						.putMap("words", SparseVectorParams.newBuilder().setModifier(Modifier.Idf).build())
						.putMap("terms", SparseVectorParams.getDefaultInstance()))
				.build();
	}

	private static PointStruct point(int i, String text) {
		return PointStruct.newBuilder().setId(id(i)).setVectors(namedVectors(Map.of(
				"dense", vector(i, 1f),
				"words", vector(bm25(text)),
				"terms", vector(List.of(i + 1f, 1f), List.of(LAST, i))))).build();
	}

	private static Document bm25(String text) {
		return Document.newBuilder().setText(text).setModel("Qdrant/bm25").putOptions("avg_len", value(3)).build();
	}
}
