"""The application of applications.py in Django."""

import json

import django
from django.apps import apps
from django.conf import settings
from django.db import transaction
from django.db.models import Count, IntegerField, Max, Sum
from django.db.models.fields.json import KT
from django.db.models.functions import Cast
from pgvector.django import L2Distance

database = {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres"}
settings.configure(
    DATABASES={"default": database}, INSTALLED_APPS=["shop"], DEFAULT_AUTO_FIELD="django.db.models.BigAutoField"
)
django.setup()
Doc, Order = (apps.get_model("shop", name) for name in ("Doc", "Order"))


def fields(i, n):
    return {"payload": {"city": "odd" if i % 2 else "even", "n": n}, "vector": [i, 0, 0]}


def set_n(found, n):
    found.payload["n"] = n
    found.save()


def ids(docs):
    return list(docs.values_list("id", flat=True))


results = {}
with transaction.atomic():
    Doc.objects.bulk_create(Doc(id=i, **fields(i, i)) for i in range(1, 7))
    Order.objects.bulk_create([Order(id=1, doc_id=2), Order(id=2, doc_id=5)])
    results["flushed"] = Doc.objects.count()

with transaction.atomic():
    for i, found in Doc.objects.in_bulk([1, 2]).items():
        set_n(found, 10 * i)
    Doc.objects.get(id=3).delete()
    with transaction.atomic():
        set_n(Doc.objects.get(id=4), 99)
        transaction.set_rollback(True)
    locked = Doc.objects.select_for_update().get(id=5)
    set_n(locked, locked.payload["n"] + 100)
    for i in (6, 7):
        Doc.objects.update_or_create(id=i, defaults=fields(i, 10 * i))
    Doc.objects.bulk_create([Doc(id=1)], ignore_conflicts=True)
    results["changed"] = ids(Doc.objects.filter(payload__n__gt=9).order_by("-payload__n")[:10])

results["ordered"] = [order.doc.payload["n"] for order in Order.objects.select_related("doc").order_by("id")]
groups = Doc.objects.values_list("payload__city").annotate(
    count=Count("id"), total=Sum(Cast(KT("payload__n"), IntegerField()))
)
results["cities"] = list(groups.order_by("payload__city"))
results["nearest"] = ids(Doc.objects.filter(payload__city="even").order_by(L2Distance("vector", [5.2, 0, 0]))[:2])
results["page"] = ids(Doc.objects.filter(id__lt=6).order_by("-id")[:2])
results["last"] = Doc.objects.aggregate(last=Max("id"))["last"]
print(json.dumps(results))
