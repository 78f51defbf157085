"""Data frames of pandas and Polars. wheel_guide.test.sh installs them."""

import datetime
import io

import numpy
import pandas
import polars
import pyarrow
from installed import columns, has, refused, rows
from tap import same


def test_a_frame_of_pandas_keeps_its_values_and_a_named_index(db):
    frame = pandas.DataFrame(
        {
            "text": ["refund", None, "shipping"],
            "count": pandas.array([1, None, 3], dtype="Int64"),
            "price": [1.5, numpy.nan, 2.0],
            "kind": pandas.Categorical(["a", "b", "a"]),
            "v": list(numpy.eye(3, dtype="float32")),
        }
    )
    db.load(frame.iloc[[1, 0]], table="frame")
    same(columns(db, "frame"), "id bigint, text text, count bigint, price double precision, kind text, v vector(3)")
    same(rows(db, "TABLE frame"), [(1, None, None, None, "b", "[0,1,0]"), (2, "refund", 1, 1.5, "a", "[1,0,0]")])
    db.load(frame[["text"]].set_axis(pandas.Index([7, 9, 8], name="id")), table="indexed", embed="text", model="toy")
    same(db.search("indexed", "parcel")[0].row, {"id": 8, "text": "shipping"})
    has(refused(db.load, pandas.DataFrame({"mixed": [1, "a"]}), table="none"), "column mixed")


def test_an_index_that_pandas_keeps_as_a_range_stays_too(db, tmp_path, capsys):
    frame = pandas.DataFrame({"text": ["a"] * 600}, index=pandas.RangeIndex(100, 1300, 2, name="id"))
    frame.to_parquet(tmp_path / "ranged.parquet")
    for data in (frame, tmp_path / "ranged.parquet"):
        db.load(data, table="ranged", if_exists="replace")
        same(rows(db, "SELECT id FROM ranged ORDER BY id"), [(each,) for each in frame.index])
    has(capsys.readouterr().err, "ranged.parquet", "only a range")
    db.load(pyarrow.Table.from_pandas(frame).slice(598), table="ranged", if_exists="replace")
    same(rows(db, "SELECT id FROM ranged ORDER BY id"), [(1,), (2,)])
    has(capsys.readouterr().err, "'id'", "left out")
    months = pandas.DataFrame({"month": pandas.period_range("2024-01", periods=2, freq="M")})
    has(refused(db.load, months, table="none"), "'month'", "astype(str)")


def test_the_objects_of_a_column_keep_their_own_types(db):
    frame = pandas.DataFrame({"about": [{"a": 1}, None, {"b": "x"}, {"a": numpy.array([2.5])}]})
    for how in ("replace", "append"):
        db.load(frame, table="objects", if_exists=how)
    stored = [text for (text,) in rows(db, "SELECT about::jsonb::text FROM objects ORDER BY id")]
    same(columns(db, "objects"), "id bigint, about jsonb")
    same(stored, ['{"a": 1}', None, '{"b": "x"}', '{"a": [2.5]}'] * 2)
    same(frame["about"][0], {"a": 1}, "the caller's frame")
    db.load(pandas.DataFrame({"about": [{"a": pandas.NA, "b": [pandas.NaT], "c": {1}}]}), table="absent")
    same(rows(db, "SELECT about FROM absent"), [({"a": None, "b": [None], "c": [1]},)])
    moment = numpy.datetime64("2024-01-02T03:04:05", "ns")
    lists = {"a": [numpy.array([{"x": 1}, {"y": moment}])], "b": [[numpy.nan, {"x": 1}, {"y": 2}]]}
    db.load(pandas.DataFrame(lists), table="arrays")
    same(rows(db, "SELECT a, b FROM arrays"), [([{"x": 1}, {"y": "2024-01-02 03:04:05"}], [None, {"x": 1}, {"y": 2}])])
    noon = datetime.datetime(2024, 1, 2, 12, tzinfo=datetime.UTC)
    db.load(pandas.DataFrame({"a": [[{"x": 1}, {"y": 2}], [None, noon.date(), noon]]}), table="listed")
    same(
        rows(db, "SELECT a::text FROM listed ORDER BY id"),
        [('[{"x": 1}, {"y": 2}]',), ('[null, "2024-01-02", "2024-01-02 12:00:00+00:00"]',)],
    )
    for first in (noon.date(), noon.replace(tzinfo=None)):
        has(refused(db.load, pandas.DataFrame({"at": [first, noon]}), table="none"), "'at'", "mixes")


def test_vectors_survive_the_csv_of_pandas(db, saved):
    text = pandas.DataFrame({"v": list(numpy.eye(40))}).to_csv()
    for data in (saved(text), pandas.read_csv(io.StringIO(text))):
        db.load(data, table="printed", if_exists="replace")
        same(db.search("printed", numpy.eye(40)[39])[0].row["id"], 40)


def test_a_frame_of_polars(db):
    frame = polars.DataFrame({"id": [4, 5], "text": ["a", "b"], "v": numpy.eye(2, 3)})
    db.load(frame.with_columns(polars.col("text").cast(polars.Categorical).alias("kind")), table="polar")
    same(rows(db, "TABLE polar"), [(4, "a", "[1,0,0]", "a"), (5, "b", "[0,1,0]", "b")])
