"""Runs fakekafka, a Kafka broker for tests. The pytest fixture is named kafka."""

from fakekafka._broker import Broker
from fakekafka._fault import Fault
from fakekafka._group import Group, Member
from fakekafka._instance import Instance
from fakekafka._process import start
from fakekafka._record import Match, Record
from fakekafka._topic import Topic

__all__ = [
    "Broker",
    "Fault",
    "Group",
    "Instance",
    "Match",
    "Member",
    "Record",
    "Topic",
    "start",
]
