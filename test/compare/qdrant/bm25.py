# bm25.py: vecextd and Qdrant's engine make the same BM25 vectors of random texts and options.
#
# usage: bm25.py URL SEED CASES
import random
import sys
from array import array

import qdrant_edge as edge
from edge_requests import constant, members, stemmer, stopwords
from peer import Json, Step
from rest_peer import RestPeer

# The words and options stay clear of the differences that deliberate.py lists.
WORDS = """The the and is Running runs ran foxes generously skies don't dog's 3.14 x86 snake_case C++ e-mail 🦊
    Die und Bäume Straße gelaufen les été CAFÉS cafe\u0301 naïve l'homme años niños corriendo
    и Москва домами ΟΔΟΣ ﬁnal 東京"""
GAPS = (" ", " ", ", ", ". ", "\r\n", "\t", "\u00a0", "—", "/")
LANGUAGES = ("english", "german", "french", "spanish", "russian")
OPTIONS = {
    "k": (0, 0.9, 2, 100),
    "b": (0, 0.3, 1),
    "avg_len": (0.5, 20, 1000),
    "tokenizer": ("word", "whitespace", "prefix"),
    "language": (*LANGUAGES, "it", "chinese"),
    "lowercase": (False, True),
    "ascii_folding": (False, True),
    "stopwords": (*LANGUAGES, {"custom": ["Running", "été"]}, {"custom": []}),
    "stemmer": [{"type": "snowball", "language": language} for language in LANGUAGES],
    "min_token_len": (1, 2, 4),
    "max_token_len": (4, 8),
}


def random_document(chance: random.Random) -> Json:
    text = "".join(word + chance.choice(GAPS) for word in chance.choices(WORDS.split(), k=chance.randrange(40)))
    options = {name: chance.choice(values) for name, values in OPTIONS.items() if chance.random() < 0.3}
    return {"text": text, "model": "Qdrant/bm25", "options": options}


def their_model(options: Json) -> edge.Bm25:
    given = members(options, tokenizer=constant(edge.TokenizerType), stopwords=stopwords, stemmer=stemmer)
    return edge.Bm25(edge.Bm25Config(**given))


def served(ours: RestPeer, operation: str, body: Json) -> Json:
    answer = ours.ask(Step(operation, body))
    assert answer.outcome == "served", (body, answer)
    return answer.result


def compare(ours: RestPeer, document: Json, stored: Json) -> None:
    model = their_model(document["options"])
    wanted = model.embed_document(document["text"])
    assert (stored["indices"], list(array("f", stored["values"]))) == (wanted.indices, wanted.values), document

    # The vector of a query shows only in its scores.
    query = model.embed_query(document["text"])
    vector = {"indices": query.indices, "values": query.values}
    by_text, by_vector = (served(ours, "query", {"query": given, "using": "words"}) for given in (document, vector))
    assert by_text == by_vector, document


def main(url: str, seed: str, cases: str) -> None:
    chance = random.Random(seed)
    documents = [random_document(chance) for _ in range(int(cases))]
    ours = RestPeer(url)
    served(ours, "create", {"sparse_vectors": {"words": {}}})
    try:
        served(ours, "upsert", {"batch": {"ids": list(range(len(documents))), "vectors": {"words": documents}}})
        points = served(ours, "scroll", {"limit": len(documents), "with_vector": True})["points"]
        for document, point in zip(documents, points, strict=True):
            compare(ours, document, point["vector"]["words"])
    finally:
        ours.drop()


if __name__ == "__main__":
    main(*sys.argv[1:])
