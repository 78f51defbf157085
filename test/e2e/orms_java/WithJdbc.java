// WithJdbc.java: the application of orms/applications.py in JDBC.
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;

public final class WithJdbc {
	private static final String NUMBER = "(payload ->> 'n')::int";
	private static final String SET_N =
		"UPDATE shop_docs SET payload = payload || jsonb_build_object('n', ?) WHERE id = ?";
	private static final String INSERT = "INSERT INTO shop_docs (id, payload, vector) VALUES (?, ?::jsonb, ?::vector)";

	private final Connection sql;

	private WithJdbc(Connection sql) {
		this.sql = sql;
	}

	private static List<?> doc(long id, int n) {
		String payload = String.format("{\"city\": \"%s\", \"n\": %d}", id % 2 == 1 ? "odd" : "even", n);
		return List.of(id, payload, "[" + id + ",0,0]");
	}

	private static void bind(PreparedStatement statement, List<?> values) throws SQLException {
		for (int i = 0; i < values.size(); i++) {
			statement.setObject(i + 1, values.get(i));
		}
	}

	private void batch(String text, List<?>... rows) throws SQLException {
		try (PreparedStatement statement = sql.prepareStatement(text)) {
			for (List<?> row : rows) {
				bind(statement, row);
				statement.addBatch();
			}
			statement.executeBatch();
		}
	}

	private List<Object> column(String text, Object... values) throws SQLException {
		try (PreparedStatement statement = sql.prepareStatement(text)) {
			bind(statement, List.of(values));
			statement.setFetchSize(2);
			List<Object> found = new ArrayList<>();
			for (ResultSet rows = statement.executeQuery(); rows.next();) {
				found.add(rows.getObject(1));
			}
			return found;
		}
	}

	private void run() throws SQLException {
		sql.setAutoCommit(false);
		batch(INSERT, doc(1, 1), doc(2, 2), doc(3, 3), doc(4, 4), doc(5, 5), doc(6, 6));
		batch("INSERT INTO shop_orders VALUES (?, ?)", List.of(1L, 2L), List.of(2L, 5L));
		System.out.printf("{\"flushed\": %s,", column("SELECT count(*) FROM shop_docs").get(0));
		sql.commit();

		batch(SET_N, List.of(10, 1L), List.of(20, 2L), List.of(60, 6L));
		batch("DELETE FROM shop_docs WHERE id = ?", List.of(3L));
		Savepoint savepoint = sql.setSavepoint();
		batch(SET_N, List.of(99, 4L));
		sql.rollback(savepoint);
		int locked = (Integer) column("SELECT " + NUMBER + " FROM shop_docs WHERE id = ? FOR UPDATE", 5L).get(0);
		batch(SET_N, List.of(locked + 100, 5L));
		batch(INSERT + " ON CONFLICT DO NOTHING", doc(1, 0), doc(7, 70));
		String changed = String.format("SELECT id FROM shop_docs WHERE %1$s > ? ORDER BY %1$s DESC LIMIT ?", NUMBER);
		System.out.printf("\"changed\": %s,", column(changed, 9, 10));
		sql.commit();

		String ordered = "SELECT " + NUMBER + " FROM shop_orders o JOIN shop_docs d ON d.id = doc_id ORDER BY o.id";
		System.out.printf("\"ordered\": %s,", column(ordered));
		String totals = "json_build_array(payload ->> 'city', count(*), sum(" + NUMBER + "))";
		String groups = "SELECT " + totals + " FROM shop_docs GROUP BY payload ->> 'city' ORDER BY payload ->> 'city'";
		System.out.printf("\"cities\": %s,", column(groups));
		String nearest = "SELECT id FROM shop_docs WHERE payload ->> 'city' = ? ORDER BY vector <-> ?::vector LIMIT 2";
		System.out.printf("\"nearest\": %s,", column(nearest, "even", "[5.2,0,0]"));
		System.out.printf("\"page\": %s,", column("SELECT id FROM shop_docs WHERE id < ? ORDER BY id DESC LIMIT 2", 6L));
		System.out.printf("\"last\": %s}%n", column("SELECT max(id) FROM shop_docs").get(0));
	}

	public static void main(String[] arguments) throws SQLException {
		String url = "jdbc:postgresql://" + System.getenv("PGHOST") + ":" + System.getenv("PGPORT") + "/postgres";
		try (Connection sql = DriverManager.getConnection(url, System.getenv("PGUSER"), System.getenv("PGPASSWORD"))) {
			new WithJdbc(sql).run();
		}
	}
}
