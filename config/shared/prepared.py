"""Querysets whose SQL is built once. Building one costs Django several times as much as running it and reading its rows.

Nothing that the database answers is kept, so no result is stale.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import lru_cache
from typing import Any

from django.db import DEFAULT_DB_ALIAS
from django.db.models import Expression, Field, Lookup, Model, QuerySet

from config.shared.database import prepared_cursor

MOST_VARIANTS = 256
"""A query keeps its SQL for so many combinations of keyword arguments."""


class Parameter(Expression):
    """The place of a value that each call gives anew."""

    def __init__(self, position: int) -> None:
        super().__init__(output_field=Field())
        self.position = position

    def as_sql(self, compiler: Any, connection: Any) -> tuple[str, Any]:
        return "%s", [self]


class InArray(Lookup):
    """Like `__in`, for a list that is one value: the SQL is the same for any length."""

    prepare_rhs = False

    def as_sql(self, compiler: Any, connection: Any) -> tuple[str, Any]:
        value, value_params = self.process_lhs(compiler, connection)
        array, array_params = self.process_rhs(compiler, connection)
        return f"{value} = ANY ({array})", (*value_params, *array_params)


class _ModelReader:
    """Makes a model of its columns in a row, together with those of `select_related`."""

    def __init__(self, info: dict[str, Any], columns: list[Any]) -> None:
        self._model = info["model"]
        assert not self._model._meta.concrete_model._meta.parents, "a prepared query cannot read inherited tables"
        self._own = slice(info["select_fields"][0], info["select_fields"][-1] + 1)
        self._names = [column.target.attname for column in columns[self._own]]
        self._key = self._own.start + self._names.index(self._model._meta.pk_fields[0].attname)
        self._related = [(link, _ModelReader(link, columns)) for link in info.get("related_klass_infos", ())]

    def read(self, row: Sequence[object]) -> Any:
        """Return None where an outer join found no row."""
        if row[self._key] is None:
            return None
        instance = self._model.from_db(DEFAULT_DB_ALIAS, self._names, row[self._own])
        for link, reader in self._related:
            related = reader.read(row)
            link["local_setter"](instance, related)
            if related is not None:
                link["remote_setter"](related, instance)
        return instance


class _Statement:
    """A queryset's SQL, and what Django needs to make its models of the rows."""

    def __init__(self, queryset: QuerySet[Any, Any]) -> None:
        assert not queryset._prefetch_related_lookups, "a prepared query cannot prefetch"  # type: ignore[attr-defined]
        self._compiler: Any = queryset.query.get_compiler(DEFAULT_DB_ALIAS)
        self._sql, self._params = self._compiler.as_sql()
        columns = [column for column, _sql, _alias in self._compiler.select]
        self._converters = self._compiler.get_converters(columns)
        self._reader = None if queryset.query.has_select_fields else _ModelReader(self._compiler.klass_info, columns)

    def run(self, values: Sequence[object]) -> list[Any]:
        params: list[Any] = [values[one.position] if isinstance(one, Parameter) else one for one in self._params]
        with prepared_cursor() as cursor:
            cursor.execute(self._sql, params)
            rows: Iterable[Any] = cursor.fetchall()
        if self._converters:
            rows = self._compiler.apply_converters(rows, self._converters)
        return [self._instance(row) if self._reader else tuple(row) for row in rows]

    def _instance(self, row: Sequence[object]) -> Model:
        assert self._reader is not None
        instance: Model = self._reader.read(row)
        for name, position in self._compiler.annotation_col_map.items():
            setattr(instance, name, row[position])
        return instance


class prepared[Row]:  # noqa: N801 - a decorator, like `property`
    """Decorate a function that returns a queryset. A call then returns the list of its models, or of its `values_list` tuples.

    The function gets a `Parameter` for each positional argument. Pass ids, not models. Keyword arguments reach it as they are,
    and it is called once for each combination of them. It must depend on nothing else.
    """

    def __init__(self, build: Callable[..., QuerySet[Any, Row]]) -> None:
        self._build = build
        self._statement = lru_cache(maxsize=MOST_VARIANTS)(self._compile)

    def __call__(self, *values: object, **shape: Hashable) -> list[Row]:
        return self._statement(len(values), **shape).run(values)

    def _compile(self, count: int, /, **shape: Hashable) -> _Statement:
        return _Statement(self._build(*map(Parameter, range(count)), **shape))
