# reference.py: scores of sparse vectors, computed from their definitions. A vector is a dict from index to value.
import math


def dot(a, b):
    return sum(value * b.get(index, 0) for index, value in a.items())


def with_idf(query, corpus):
    def idf(index):
        df = sum(index in vector for vector in corpus)
        return math.log(1 + (len(corpus) - df + 0.5) / (df + 0.5))

    return {index: value * idf(index) for index, value in query.items()}


def nearest(query, vectors):
    """Scores by id."""
    return {id_: dot(query, vector) for id_, vector in vectors.items() if query.keys() & vector.keys()}


def ranking(scores):
    return sorted(scores, key=lambda id_: (scores[id_], id_), reverse=True)


def squash(x):
    return x / (1 + abs(x))


def sigmoid(x):
    return (squash(x) + 1) / 2


def mmr(scores, vectors, diversity, limit):
    first, *left = ranking(scores)
    chosen = [first]

    def margin(id_):
        return (1 - diversity) * scores[id_] - diversity * max(dot(vectors[id_], vectors[other]) for other in chosen)

    while len(chosen) < limit:
        chosen.append(max(left, key=margin))
        left.remove(chosen[-1])
    return chosen
