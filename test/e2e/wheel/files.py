"""Files as people save them give the table of a clean one, or a message that names the cause."""

import csv
import datetime
import decimal
import gzip
import io
import json
import random
import uuid
from concurrent.futures import ThreadPoolExecutor

import numpy
import pyarrow
import pyarrow.parquet
import pytest
from installed import columns, has, refused, rows
from tap import same

CLEAN = 'id,zip,note,price,day\n1,00123,"Café, ""noir""",1.5,2024-03-15\n2,10115,"two\nlines",1200.25,\n'
SEMICOLONS = 'id;zip;note;price;day\n1;00123;"Café, ""noir""";1,5;2024-03-15\n2;10115;"two\nlines";1200,25;\n'
TABS = SEMICOLONS.replace(";", "\t").replace("1,5", "1.5").replace("0,25", "0.25")
COLUMNS = "id bigint, zip text, note text, price double precision, day date"
ROWS = [(1, "00123", 'Café, "noir"', 1.5, datetime.date(2024, 3, 15)), (2, "10115", "two\nlines", 1200.25, None)]
RECORDS = [dict(zip(("id", "zip", "note", "price", "day"), row)) for row in ROWS]
JSON_LINES = "".join(json.dumps(record, default=str, ensure_ascii=False) + "\n" for record in RECORDS)

SAME_TABLE = {
    "clean.csv": CLEAN,
    "capitals.CSV": CLEAN,
    "windows.csv": CLEAN.replace("\n", "\r\n").encode("utf-8-sig"),
    "mac.csv": CLEAN.replace("\n", "\r"),
    "western.csv": CLEAN.encode("cp1252"),
    "unicode.tsv": TABS.encode("utf-16"),
    "unmarked.csv": CLEAN.encode("utf-16-le"),
    "tabs.csv": TABS,
    "commas.tsv": CLEAN,
    "bars.csv": TABS.replace("\t", "|"),
    "german.csv": SEMICOLONS,
    "hint.csv": "sep=;\n" + SEMICOLONS,
    "empty rows.csv": "\n" + CLEAN.replace("\n2,", "\n\n  \n,,,,\n2,") + ",,,,\n\n",
    "title.csv": "Our prices\n" + CLEAN,
    "padded title.csv": "Our prices;;;;\n;;;;\n" + SEMICOLONS,
    "details.csv": "Exported,2024-05-01\nBy,Ann\n\n" + CLEAN,
    "padded details.csv": "Exported,2024-05-01,,,\n,,,,\n" + CLEAN,
    "title with a comma.csv": "Prices, in euros, for shops, 2nd quarter\n\n" + CLEAN,
    "long comment.csv": "# made by a tool, for shops, by hand, do not edit, or else\n" + CLEAN,
    "comment.csv": "# made by a tool, version 2\n" + CLEAN,
    "spaces.csv": CLEAN.replace("id,zip,", "id , zip ,").replace('123,"', '123, "').replace(",1.5,", ", 1.5 ,"),
    "last separator.csv": CLEAN.replace("day\n", "day,\n").replace("15\n", "15,\n").replace("25,\n", "25,,\n"),
    "joined.csv": CLEAN.replace("\n2,", "\n\ufeffid,zip,note,price,day\n2,"),
    "missing.csv": CLEAN.replace("25,\n", "25,N/A"),
    "packed.csv.gz": gzip.compress(CLEAN.encode()),
    "lines.jsonl": JSON_LINES,
    "windows.jsonl": JSON_LINES.replace("\n", "\r\n\r\n").replace(', "day": null', "").encode("utf-8-sig"),
}

# The file, and the parts of the message.
REFUSED = {
    "empty.csv": ("\n", "is empty"),
    "short.csv": (CLEAN + "3,1\n", "line 5, column 'note'", "ends before"),
    "long.csv": (CLEAN + "3,1,a,2,,more\n", "line 5", "'more' is beyond"),
    "open quote.csv": (CLEAN + '3,1,"a,2,\n4,1,b,2,\n', "line 5", "quote"),
    "nul.csv": (CLEAN + "3,1,a\0,2,\n", "line 5, column 'note'", "NUL"),
    "twice.csv": (CLEAN + "\n1,1,a,2,\n", "line 6", "(id)=(1)", "row_id"),
    "no key.csv": (CLEAN + ",1,a,2,\n", "line 5, column 'id'", "needs a value"),
    "negative.csv": (CLEAN + "-1,1,a,2,\n", "line 5", "negative"),
    "no header.csv": ("1,a\n2,b\n", "line 1", "'1' does not look like a name", "header_line"),
    "double spaced.csv": ("name,2023\r\r\na,1\r\r\nb,NA\r\r\nc,2\r\r\n", "line 1", "'2023'", "header_line"),
    "header apart.csv": ("name,2023\n\na,unknown\nb,1\n", "line 3", "below the header in line 1", "header_line"),
    "words apart.csv": ("name,,town\n\nAnn,Lee,Rome\nBo,Li,Oslo\n", "line 3", "line 1", "header_line"),
    "two headers.csv": ("group,,other,\na,b,c,d\n1,2,3,4\n", "line 1", "header_line"),
    "same names.csv": ("a,b,a\n1,2,3\n", "columns 1 and 3", "'a'"),
    "two separators.csv": ("a,b;c\nd,e;f\n", "',' and ';'", "separator"),
    "russian.csv": ("a\nok\nпривет\n".encode("cp1251"), "line 3", "encoding"),
    "polish.csv": ("a\nmały\n".encode("cp1250"), "line 2", "encoding"),
    "more polish.csv": ("a\nZażółć\n".encode("cp1250"), "line 2", "encoding"),
    "mixed.csv": ("a\né\n".encode() + "é\n".encode("cp1252"), "line 3", "encoding"),
    "workbook.csv": (b"PK\x03\x04\x14\0", "workbook"),
    "cut.csv.gz": (gzip.compress(CLEAN.encode())[:-9], "cannot read"),
    "ragged.csv": ('v\n"[1.5,2]"\n[1. 2. 3.]\n[1. 2. 3.]\n', "line 2, column 'v'", "expected 3 dimensions, not 2"),
    "dots.csv": ("v\n[1. 2. 3. ... 8. 9.]\n", "line 2, column 'v'", "NumPy has left out"),
    "nan.csv": ("v\n[1. 2. 3.]\n[1. nan 3.]\n", "line 3, column 'v'", "NaN"),
    "word.csv": ("v\n[1. 2. 3.]\nfailed\n", "line 3, column 'v'", "'failed'"),
    "broken.jsonl": ('{"a": 1}\n\n{"a": }\n', "line 3", "character 7"),
    "array.json": ('[{"a": 1}]', "line 1", "jq -c"),
    "surrogate.jsonl": ('{"a": "\\ud800"}', "line 1, column 'a'", "surrogate"),
    "nul.jsonl": ('{"a": {}}\n{"a": {"b": "\\u0000"}}', "line 2, column 'a'"),
    "text.parquet": ("a,b\n", "cannot read"),
    "text.npy": ("a,b\n", "not a .npy file"),
    "sheet.xlsx": ("", "format"),
}


def loaded(db, data, **options):
    db.load(data, table="t", if_exists="replace", **options)
    return columns(db, "t"), rows(db, "SELECT * FROM t ORDER BY 1")


@pytest.mark.parametrize("name", SAME_TABLE)
def test_it_gives_the_clean_table(db, saved, name):
    same(loaded(db, saved(SAME_TABLE[name], name)), (COLUMNS, ROWS))


@pytest.mark.parametrize("name", REFUSED)
def test_it_names_the_cause_and_leaves_no_table(db, saved, name):
    content, *parts = REFUSED[name]
    has(refused(db.load, saved(content, name), table="bad"), name, *parts)
    same(rows(db, "SELECT to_regclass('bad')"), [(None,)])


def test_options_settle_an_unclear_file(db, saved):
    same(loaded(db, saved("1,a\n2,b\n"), header_line=0)[0], "id bigint, column_1 bigint, column_2 text")
    same(loaded(db, saved("x,,y\nid,2023,2024\n7,1,2\n"), header_line=2)[1], [(7, 1, 2)])
    same(loaded(db, saved("a,b;c\nd,e;f\n"), separator=";")[1], [(1, "d,e", "f")])
    same(
        loaded(db, saved("a\nпривет\n".encode("cp1251"), "t.txt"), encoding="cp1251", format="csv")[1], [(1, "привет")]
    )
    same(loaded(db, saved("v,n\n1.10,007\n"), types={"v": "text", "n": "bigint"})[1], [(1, "1.10", 7)])
    has(refused(loaded, db, saved("n\n1\nmany\n"), types={"n": "bigint"}), "line 3, column 'n'", "'many'")
    has(refused(loaded, db, saved("n\n1\n"), types={"m": "text"}), "no column 'm'", "It has 'n'")
    has(refused(loaded, db, saved("n\n1\n"), types={"n": "text); --"}), "must be one of")


@pytest.mark.parametrize(
    ("cells", "kind", "first", "note"),
    [
        (["12", "-3", "n/a"], "bigint", 12, ""),
        (["1e-3", "2", "inf"], "double precision", 0.001, ""),
        (["9007199254740993", "0.5"], "numeric", decimal.Decimal(9007199254740993), ""),
        (["TRUE", "false"], "boolean", True, ""),
        (["2024-01-31 17:30", "2024-02-01"], "timestamp without time zone", "2024-01-31 17:30:00", ""),
        (["2024-01-31T17:30:00.5+0100"], "timestamp with time zone", "2024-01-31 16:30:00.500000+00:00", ""),
        ([str(uuid.UUID(int=5))], "uuid", uuid.UUID(int=5), ""),
        (["+4930123", "7"], "text", "+4930123", ""),
        (["12345678901234567890"], "text", "12345678901234567890", ""),
        (["NA", "DE"], "text", "NA", ""),
        (["[1, 2]", "[3]"], "text", "[1, 2]", ""),
        (["1", "2", "ca. 3"], "text", "1", "line 4 has 'ca. 3'"),
        (["01/02/2024"], "text", "01/02/2024", "not a date such as"),
        (["1,234", "5"], "text", "1,234", "decimals or thousands"),
        (["1.234", "5"], "text", "1.234", "decimals or thousands"),
        (["1.234,5"], "text", "1.234,5", "not a plain number"),
    ],
    ids=lambda each: each[0] if isinstance(each, list) else "",
)
def test_a_column_gets_a_type_that_loses_nothing(db, saved, capsys, cells, kind, first, note):
    described, found = loaded(db, saved("id;c\n" + "".join(f"{n};{cell}\n" for n, cell in enumerate(cells))))
    same((described, str(found[0][1])), (f"id bigint, c {kind}", str(first)))
    notes = [line for line in capsys.readouterr().err.splitlines() if "stays text" in line]
    same([note in line for line in notes], [True] if note else [], notes)


def test_texts_of_one_column_and_unquoted_tsv_stay_whole(db, saved):
    same(loaded(db, saved('text\n"a, b"\nc; d\ne\nf | g\n'))[1], [(1, "a, b"), (2, "c; d"), (3, "e"), (4, "f | g")])
    same(loaded(db, saved("text\na; b\nc; d\n"))[1], [(1, "a; b"), (2, "c; d")])
    same(len(loaded(db, saved("text\na\nb\nc\nd;e\nf;g\n"))[1]), 5)
    has(refused(loaded, db, saved("text\na, b\nc, d\n")), "line 2", "beyond the last column")
    same(loaded(db, saved('a\tb\n"Hi" she said\tx\n', "t.tsv"))[1], [(1, '"Hi" she said', "x")])
    same(loaded(db, saved(f"a\n{'word ' * 50000}end\n"))[1], [(1, "word " * 50000 + "end")])


def test_random_numbers_keep_their_digits(db, saved):
    draw = random.Random(1)
    for digits in (3, 15, 17, 20, 30):
        numbers = [f"{draw.randrange(10 ** (digits - 2))}.{draw.randrange(10, 100)}" for _ in range(30)]
        for name, line in (("a.csv", "{0}"), ("b.csv", "{1};x"), ("c.jsonl", '{{"n": {0}, "nested": {{"n": {0}}}}}')):
            lines = [line.format(number, number.replace(".", ",")) for number in numbers]
            header = {"a.csv": ["n"], "b.csv": ["n;other"]}.get(name, [])
            db.load(saved("\n".join(header + lines), name), table="digits", if_exists="replace")
            for stored in ("n::text", "nested ->> 'n'")[: 1 + name.endswith("jsonl")]:
                found = [decimal.Decimal(text) for (text,) in rows(db, f"SELECT {stored} FROM digits ORDER BY id")]
                same(found, list(map(decimal.Decimal, numbers)), f"{digits} digits in {name}")


def test_a_random_tsv_is_read_whole_or_asks_for_its_quoting(db, saved):
    draw, outcomes = random.Random(1), set()
    for turn in range(90):
        quoting, width = draw.random() < 0.5, draw.choice((1, 2, 3))
        tab, name = draw.choice((("\t", "drawn.tsv"), ("|", "drawn.csv"))[:width])
        texts = ("a", "b c", '"start', 'end"', *((f"x\n{tab}y", "p\nq") * quoting))
        if width > 1 and draw.random() < 0.5:
            texts = ("a,b", '"so" c,d', *texts[4:])
        wanted = [tuple(draw.choice(texts) for _ in range(width)) for _ in range(3)]
        cells = [['"' + text.replace('"', '""') + '"' if quoting else text for text in row] for row in wanted]
        lines = [tab.join("abc"[:width]), *map(tab.join, cells), f"z{tab}" * width]
        path, options = saved("\n".join(lines), name), {"table": "drawn", "if_exists": "replace"}
        try:
            db.load(path, **options)
            outcomes.add("read")
        except ValueError as error:
            outcomes.add("asked" if "--no-quoting" in str(error) else "refused")
            db.load(path, quoting=quoting, **options)
        same([row[1:] for row in rows(db, "TABLE drawn ORDER BY id")], [*wanted, ("z",) * width], f"turn {turn}")
    assert outcomes >= {"read", "asked"}


def test_a_random_text_that_looks_like_a_number_stays_or_gets_a_note(db, saved, capsys):
    draw, outcomes = random.Random(1), set()
    texts = (["1.10", "1.9"], ["2.50", "3.25"], ["1,2", "3"], ["12", "7"], ["true", "false"])
    for turn in range(60):
        quoting = draw.choice((csv.QUOTE_NONNUMERIC, csv.QUOTE_ALL, csv.QUOTE_MINIMAL))
        separator, wanted = draw.choice(",;\t|"), draw.choice(texts)
        written = io.StringIO()
        writer = csv.writer(written, delimiter=separator, quoting=quoting)
        before = [draw.choice(("a", 'say ""', "two\r\nlines", f"a{separator}b", "")) for _ in wanted]
        writer.writerows([("before", "c", "n"), *((words, text, 5) for words, text in zip(before, wanted))])
        found = loaded(db, saved(written.getvalue()), separator=separator, quoting=True)[1]
        has_note = "'c' is read as numbers" in capsys.readouterr().err
        stored = [text if isinstance(text, str) else json.dumps(text) for _, _, text, _ in found]
        same([row[3] for row in found], [5, 5], f"turn {turn}")
        # Only quotes tell these from prices or from the numbers of a German spreadsheet.
        is_usual = quoting != csv.QUOTE_NONNUMERIC and (wanted[0] == "2.50" or (wanted[0], separator) == ("1,2", ";"))
        same(has_note, stored != wanted and not is_usual, f"turn {turn}: a note that {wanted} became {stored}")
        outcomes.add((stored == wanted, has_note))
    same(len(outcomes), 3)
    loaded(db, saved("n,c\n1,0.5\n"))
    db.load(saved('n,c\n2,"1.10"\n'), table="t", if_exists="append")
    has(capsys.readouterr().err, "column 'c'", "'1.10'")


def test_details_above_a_table_of_texts_are_left_out(db, saved):
    for details in ("Account,12345,\n,,\n", "Account:,12345,Ann\n\n", "Exported on,2024-01-31,17:30 h\n\n"):
        same(loaded(db, saved(details + "a,b,c\nx,y,z\n"))[1], [(1, "x", "y", "z")], details)


def test_an_append_changes_no_number(db, saved):
    db.load(saved("i,f\n1,0.5\n"), table="numbers")
    append = {"table": "numbers", "if_exists": "append"}
    codes = [(column, text) for column in "if" for text in ("00123", "+4930123")]
    for column, text in [*codes, ("f", "9007199254740993"), ("f", "0.12345678901234567891")]:
        for data in (
            saved(f"{column}\n{text}\n"),
            saved(json.dumps({column: text}), "n.jsonl"),
            pyarrow.table({column: [text]}),
        ):
            has(refused(db.load, data, **append), repr(text), "would become")
    has(refused(db.load, saved("i\n00123\n"), types={"i": "text"}, **append), "cannot make it text")
    db.load(saved("i,f\n0,0.1\n-10,NA\n,1e-3\n"), **append)
    same(rows(db, "SELECT i, f FROM numbers ORDER BY id"), [(1, 0.5), (0, 0.1), (-10, None), (None, 0.001)])


def test_an_append_moves_a_sequence_only_forwards(db, saved):
    rows(db, "CREATE TABLE counted (id serial PRIMARY KEY, x text); ALTER SEQUENCE counted_id_seq RESTART 1000")
    for text in ("id,x\n5,a\n", "x\nb\n", "id,x\n2000,c\n", "x\nd\n"):
        db.load(saved(text), table="counted", if_exists="append")
    same(rows(db, "SELECT id FROM counted ORDER BY x"), [(5,), (1000,), (2000,), (2001,)])
    has(refused(db.load, saved("x\ne\n"), table="counted", if_exists="append", types={"y": "text"}), "no column 'y'")


def test_bytes_become_their_text(db):
    same(loaded(db, pyarrow.table({"b": ["café".encode()]}), types={"b": "text"})[1], [(1, "café")])
    has(refused(loaded, db, pyarrow.table({"b": [b"a", b"\xff"]}), types={"b": "text"}), "row 2, column 'b'", "utf-8")


def test_a_guessed_vector_gets_a_note(db, saved, capsys):
    times = [1700000000.5, 1700000001.5, 1700000002.5]
    path = saved(json.dumps({"times": times, "embedding": times}), "t.jsonl")
    loaded(db, path)
    same(["'times'" in line for line in capsys.readouterr().err.splitlines() if "7 digits" in line], [True])
    same(loaded(db, path, types={"times": "jsonb"})[1][0][1], times)


def test_concurrent_loads_of_one_table_take_turns(db, saved):
    path = saved('v\n"[0.1,0.2,0.3]"\n')
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda _: db.load(path, table="shared", if_exists="append"), range(3)))
    same(rows(db, "SELECT count(*) FROM shared"), [(3,)])
    same(rows(db, "SELECT count(*) FROM pg_indexes WHERE tablename = 'shared' AND indexdef ~ 'hnsw'"), [(1,)])


def test_an_append_guesses_no_more_than_a_load(db, saved):
    db.load(saved('{"n": 5, "more": {"a": 1}}', "appended.jsonl"))
    for text, words in (("n;more\n1.000;\n12.000;\n", "thousands"), ("n\n00123\n", "'00123'")):
        has(refused(db.load, saved(text), table="appended", if_exists="append"), "line 2", words)
    rows(db, "INSERT INTO appended (id, n) VALUES (2, 0)")
    db.load(saved("n\n00123\n"), table="appended", if_exists="append", types={"n": "bigint"})
    db.load(pyarrow.table({"more": ['{"a": 2}']}), table="appended", if_exists="append")
    same(rows(db, "TABLE appended ORDER BY id")[2:], [(3, 123, None), (4, None, {"a": 2})])


def test_vectors_come_as_they_were_printed(db, saved):
    array = numpy.linspace(-1, 1, 33, dtype="float32")
    forms = [str(array), repr(array), str(array.tolist()), str(list(array)), str(array.tolist())[1:-1].join("{}"), ""]
    assert "\n" in forms[0]
    described, found = loaded(db, saved("id,v\n" + "".join(f'{n},"{form}"\n' for n, form in enumerate(forms))))
    same(described, "id bigint, v vector(33)")
    same([vector and json.loads(vector) for _, vector in found], [array.tolist()] * 5 + [None])


def test_json_keeps_its_types(db, saved):
    lines = '{"n": "12", "tags": [1, 2], "at": [52.5, 13.4], "v": [1, 0.5, 2], "o": {"a": "\\"q\\""}}\n{"late": true}'
    described, found = loaded(db, saved(lines, "t.jsonl"))
    same(described, "id bigint, n text, tags jsonb, at jsonb, v vector(3), o jsonb, late boolean")
    same(found, [(1, "12", [1, 2], [52.5, 13.4], "[1,0.5,2]", {"a": '"q"'}, None), (2, *[None] * 5, True)])


def test_parquet_and_arrow_keep_their_types(db, tmp_path):
    moment = datetime.datetime(2024, 1, 31, 17, 30, tzinfo=datetime.UTC)
    typed = {
        "id uuid": (pyarrow.uuid(), uuid.UUID(int=1).bytes, uuid.UUID(int=1)),
        "small bigint": (pyarrow.int8(), 3, 3),
        "single real": (pyarrow.float32(), 0.5, 0.5),
        "money numeric": (pyarrow.decimal128(6, 2), decimal.Decimal("1.10"), decimal.Decimal("1.10")),
        "zip text": (pyarrow.dictionary(pyarrow.int32(), pyarrow.string()), "00123", "00123"),
        "at timestamp with time zone": (pyarrow.timestamp("ns", "UTC"), moment, moment),
        "day date": (pyarrow.date32(), moment.date(), moment.date()),
        "clock time without time zone": (pyarrow.time64("ns"), moment.time(), moment.time()),
        "span interval": (pyarrow.duration("s"), 5, datetime.timedelta(seconds=5)),
        "raw bytea": (pyarrow.binary(), b"\0", b"\0"),
        "tags jsonb": (pyarrow.list_(pyarrow.string()), ["a"], ["a"]),
        "v vector(3)": (pyarrow.list_(pyarrow.float64(), 3), [1, 2, 0.5], "[1,2,0.5]"),
        "printed vector(3)": (pyarrow.string(), "[1. 2. 3.]", "[1,2,3]"),
    }
    table = pyarrow.table({name.split()[0]: pyarrow.array([value], kind) for name, (kind, value, _) in typed.items()})
    pyarrow.parquet.write_table(table, tmp_path / "t.parquet")
    expected = (", ".join(typed), [tuple(stored for *_, stored in typed.values())])
    for data in (table, tmp_path / "t.parquet"):
        same(loaded(db, data), expected)
    rows(db, "TRUNCATE t")
    db.load(table, table="t", if_exists="append")
    same(rows(db, "TABLE t"), expected[1], "after an append")


def test_lists_of_arrow_keep_their_rows_across_batches(db):
    vectors = [None if n < 600 or n % 7 == 0 else [n, 1.5, -n] for n in range(1300)]
    table = pyarrow.table({"id": range(1300), "v": pyarrow.array(vectors, pyarrow.list_(pyarrow.float32()))})
    same([vector and json.loads(vector) for _, vector in loaded(db, table.slice(3))[1]], vectors[3:])
    for bad, part in (([1.0], "expected 3 dimensions, not 1"), ([1.0, None, 2.0], "NaN")):
        has(refused(loaded, db, pyarrow.table({"v": [*vectors, bad]})), "row 1301, column 'v'", part)


def test_a_matrix_gives_numbered_vectors(db, tmp_path):
    matrix = numpy.asfortranarray(numpy.arange(6, dtype="float16").reshape(3, 2))
    numpy.save(tmp_path / "t.npy", matrix)
    for data in (matrix, tmp_path / "t.npy"):
        same(loaded(db, data), ("id bigint, embedding vector(2)", [(1, "[0,1]"), (2, "[2,3]"), (3, "[4,5]")]))
    has(refused(loaded, db, matrix[0]), "shape (2,)")
    numpy.save(tmp_path / "t.npy", numpy.array([[{}]]), allow_pickle=True)
    has(refused(loaded, db, tmp_path / "t.npy"), "not a .npy file of numbers")
    has(refused(loaded, db, 5, kind=TypeError), "not the int")
