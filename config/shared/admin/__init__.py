"""The parts of all operators' pages: base classes, actions, their forms, and the side bar."""
