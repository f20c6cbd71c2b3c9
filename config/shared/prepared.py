"""Querysets whose SQL is built once. Building one costs Django several times as much as running it and reading its rows.

Nothing that the database answers is kept, so no result is stale.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import lru_cache
from typing import Any, Generic, TypeVar

from django.db import DEFAULT_DB_ALIAS
from django.db.models import Expression, Field, Lookup, Model, QuerySet
from django.db.models.query import get_related_populators

from config.shared.database import prepared_cursor

Row = TypeVar("Row")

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


class _Statement:
    """A queryset's SQL, and what Django needs to make its models of the rows."""

    def __init__(self, queryset: QuerySet[Any, Any]) -> None:
        assert not queryset._prefetch_related_lookups, "a prepared query cannot prefetch"  # type: ignore[attr-defined]
        self._compiler: Any = queryset.query.get_compiler(DEFAULT_DB_ALIAS)
        self._sql, self._params = self._compiler.as_sql()
        columns = [column for column, _sql, _alias in self._compiler.select]
        self._converters = self._compiler.get_converters(columns)
        self._model = None if queryset.query.has_select_fields else queryset.model
        if self._model:
            own = self._compiler.klass_info["select_fields"]
            self._own = slice(own[0], own[-1] + 1)
            self._names = [column.target.attname for column in columns[self._own]]
            compiled = self._compiler.klass_info, self._compiler.select
            self._related = get_related_populators(*compiled, DEFAULT_DB_ALIAS)  # type: ignore[call-arg] # the stubs are Django 6's

    def run(self, values: Sequence[object]) -> list[Any]:
        params: list[Any] = [values[one.position] if isinstance(one, Parameter) else one for one in self._params]
        with prepared_cursor() as cursor:
            cursor.execute(self._sql, params)
            rows: Iterable[Any] = cursor.fetchall()
        if self._converters:
            rows = self._compiler.apply_converters(rows, self._converters)
        return [self._instance(row) if self._model else tuple(row) for row in rows]

    def _instance(self, row: Sequence[object]) -> Model:
        assert self._model is not None
        instance: Model = self._model.from_db(DEFAULT_DB_ALIAS, self._names, row[self._own])
        for related in self._related:
            related.populate(row, instance)
        for name, position in self._compiler.annotation_col_map.items():
            setattr(instance, name, row[position])
        return instance


class prepared(Generic[Row]):  # noqa: N801 - a decorator, like `property`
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
