"""The application of applications.py in SQLAlchemy."""

import json

from alchemy_models import Doc, Order
from sqlalchemy import create_engine, func, select
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.orm import Session, selectinload


def doc(i, n):
    return Doc(id=i, payload={"city": "odd" if i % 2 else "even", "n": n}, vector=[i, 0, 0])


def set_n(found, n):
    found.payload = found.payload | {"n": n}


results, engine = {}, create_engine("postgresql+psycopg://")
city, number = Doc.payload["city"].as_string(), Doc.payload["n"].as_integer()
with Session(engine) as session, session.begin():
    session.add_all([*(doc(i, i) for i in range(1, 7)), Order(id=1, doc_id=2), Order(id=2, doc_id=5)])
    results["flushed"] = session.scalar(select(func.count()).select_from(Doc))

with Session(engine) as session, session.begin():
    for found in session.scalars(select(Doc).where(Doc.id.in_([1, 2]))).all():
        set_n(found, 10 * found.id)
    session.delete(session.get(Doc, 3))
    with session.begin_nested() as savepoint:
        set_n(session.get(Doc, 4), 99)
        session.flush()
        savepoint.rollback()
    locked = session.get(Doc, 5, with_for_update=True)
    set_n(locked, locked.payload["n"] + 100)
    for i in (6, 7):
        session.merge(doc(i, 10 * i))
    session.execute(insert(Doc).values(id=1, payload={}).on_conflict_do_nothing())
    results["changed"] = session.scalars(select(Doc.id).where(number > 9).order_by(number.desc()).limit(10)).all()

with Session(engine) as session:
    orders = session.scalars(select(Order).options(selectinload(Order.doc)).order_by(Order.id))
    results["ordered"] = [order.doc.payload["n"] for order in orders]
    groups = select(city.label("city"), func.count(), func.sum(number)).group_by("city").order_by("city")
    results["cities"] = [list(row) for row in session.execute(groups)]
    nearest = select(Doc.id).where(city == "even").order_by(Doc.vector.l2_distance([5.2, 0, 0])).limit(2)
    results["nearest"] = session.scalars(nearest).all()
    results["page"] = session.scalars(select(Doc.id).where(Doc.id < 6).order_by(Doc.id.desc()).limit(2)).all()
    results["last"] = session.scalar(select(func.max(Doc.id)))
print(json.dumps(results))
