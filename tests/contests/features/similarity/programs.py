"""Programs to compare."""

import random

ORIGINAL = """import sys
def best(values, limit):
    total = 0
    for value in sorted(values):
        if total + value > limit:
            break
        total += value
    return total
limit = int(input())
print("sum:", best([int(word) for word in input().split()], limit))
"""
DISGUISED = """# my own work
import os
from math import inf

def solve(xs, cap):
  '''The greedy way.'''
  s=0   # so far
  for x in sorted(xs):
    if s+x>cap: break
    s+=x
  return s
cap=int(input())
print('total\\t', solve([int(w) for w in input().split()], cap))
"""
HONEST = """limit = int(input())
values = sorted(map(int, input().split()), reverse=True)
while sum(values) > limit:
    del values[0]
print("sum:", sum(values))
"""


def statements(seed, count):
    """Code in C that another seed does not repeat."""
    choose = random.Random(seed).choice
    return "".join(f"x = (x {choose('+-*/%^&|')} {choose(range(1000))}) {choose('+-*/%^&|')} y;\n" for _ in range(count))
