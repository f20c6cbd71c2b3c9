"""A director's choices that change no ranking. They are apart from the contest's row, which the ledger records whole."""

import ipaddress
import re
from collections.abc import Collection

from django.contrib.postgres.fields import ArrayField
from django.core.exceptions import ValidationError
from django.db import models

from contests.models.contests import Activity
from contests.visibility.access import Feedback, level_for_newcomers


class ContestKind(models.TextChoices):
    """The kind of a contest. It sets the defaults of a new one, and the words of its pages. It decides no result."""

    UNSTATED = "", "Contest"
    ICPC = "icpc", "ICPC contest"
    OLYMPIAD = "olympiad", "Olympiad"
    CLASS = "class", "Class"


class ContestOptions(models.Model):
    """The options of one contest. A contest without this row has the defaults."""

    activity = models.OneToOneField(Activity, on_delete=models.CASCADE, primary_key=True, related_name="options")
    kind = models.CharField(max_length=16, choices=ContestKind.choices, blank=True, default="", db_default="")
    runs = models.BooleanField(default=False, db_default=False)
    """Teams can run a program on the samples or on their own input."""
    model_solutions = models.BooleanField(default=False, db_default=False)
    """Teams read a problem's model solution once its part is over for everybody."""
    feedback = models.CharField(max_length=16, choices=Feedback.choices, default=Feedback.EVERYTHING)
    simplified_verdicts = models.BooleanField(default=False)
    languages = ArrayField(models.TextField(), default=list, blank=True)
    """The ids of the programming languages that teams may use. Empty: all."""
    joining_code = models.CharField(max_length=32, blank=True, default="")
    """An invitation that a teacher reads out again and again, so it is not hashed."""
    networks = ArrayField(models.TextField(), default=list, db_default=[], blank=True)
    """Teams work only from these, as `read_networks` returns them. Empty: from anywhere."""
    one_computer = models.BooleanField(default=False, db_default=False)
    practice_after_end = models.BooleanField(default=False)
    practice_for_all = models.BooleanField(default=False, db_default=False)
    """Once the contest is over, any account can practise on its problems."""
    olympiad_balloons = models.BooleanField(default=False, db_default=False)
    """An olympiad has balloons only with this. For the other kinds, `has_balloons` decides alone."""
    balloons_in_freeze = models.BooleanField(default=False)
    gold_medals = models.PositiveSmallIntegerField(default=4)
    silver_medals = models.PositiveSmallIntegerField(default=4)
    bronze_medals = models.PositiveSmallIntegerField(default=4)
    fits_medals = models.BooleanField(default=False, db_default=False)
    """The number of teams decides in place of the three numbers, until the jury changes one."""
    shows_honors = models.BooleanField(default=True, db_default=True)
    """The results' page and the ceremony name honors. Files and APIs always have them."""
    medal_shares = models.CharField(max_length=60, blank=True, default="", db_default="")
    """The shares of the teams at which gold, silver and bronze end, such as "1/12, 1/4, 1/2". Empty: the numbers count."""
    time_factors = models.JSONField(default=dict, db_default={}, blank=True)
    """By language or family. Only `routing.set_time_factors` changes them, because the lanes have copies."""

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="joining_code_once", fields=["joining_code"], condition=~models.Q(joining_code=""))]

    def __str__(self) -> str:
        return f"options of {self.activity}"


FOLLOWED_OPTIONS = ("kind", "runs", "feedback", "languages", "simplified_verdicts", "time_factors")
"""The practice before a contest's start has these as its contest does."""

SWITCHED_ON = {ContestKind.OLYMPIAD: ("runs",), ContestKind.CLASS: ("runs", "practice_after_end")}
"""The switches that are on in a new contest of a kind."""


def options_of(activity: Activity) -> ContestOptions:
    """Return a contest's options, unsaved if it has the defaults. `select_related("options")` saves the query.

    A copy for practice has what its original says now, whatever is stored for it.
    """
    try:
        options = activity.options
    except ContestOptions.DoesNotExist:
        options = ContestOptions(activity=activity)
    if original := activity.original:
        for name, value in options_for_newcomers(original).items():
            setattr(options, name, value)
    return options


def options_for_newcomers(original: Activity) -> dict[str, object]:
    """Return the options that a contest's copy for practice has because of it."""
    options = options_of(original)
    return {
        "runs": options.runs,
        "languages": options.languages,
        "time_factors": options.time_factors,
        "simplified_verdicts": options.simplified_verdicts,
        "feedback": level_for_newcomers(options.feedback),
        "model_solutions": False,
        "practice_after_end": True,
    }


def confined_contests(path: str = "") -> models.Q:
    """Return `Activity.is_confined` as a query's condition. `path` leads to the contest."""
    has_networks = models.Q(**{f"{path}options__networks__len__gt": 0})
    return has_networks | models.Q(**{f"{path}options__one_computer": True})


def read_networks(text: str) -> list[str]:
    """Return the networks in a typed list. A single address is one too. Raises ValidationError."""
    networks = []
    for word in re.findall(r"[^\s,;]+", text):
        try:
            networks.append(str(ipaddress.ip_network(word, strict=False)))
        except ValueError:
            raise ValidationError(f"“{word[:60]}” is not an address, or a network such as 10.1.2.0/24.") from None
    return list(dict.fromkeys(networks))


def is_in_networks(address: str, networks: Collection[str]) -> bool:
    """Return True if an address is in one of these networks, or if there are none."""
    if not networks:
        return True
    return any(ipaddress.ip_address(address) in ipaddress.ip_network(one) for one in networks)


def kind_of(activity: Activity | None) -> str:
    """Return the kind of a contest. A page asks dozens of times, so no options are made for a contest without any."""
    options: ContestOptions | None = getattr(activity, "options", None)
    return options.kind if options else ContestKind.UNSTATED


def is_class(activity: Activity | None) -> bool:
    """Return True for a class: it has pupils and a teacher, and no balloons, medals or ceremony."""
    return kind_of(activity) == ContestKind.CLASS


def has_balloons(activity: Activity | None) -> bool:
    """Return True if solved problems win balloons: never in a class, and in an olympiad only if its jury has asked for them."""
    if activity is not None and kind_of(activity) == ContestKind.OLYMPIAD:
        return options_of(activity).olympiad_balloons
    return not is_class(activity)
