"""Operations that stop, start or reroute whole lanes. A lane is the queue of one problem in one contest."""
