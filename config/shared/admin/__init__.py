"""What all operators' pages are made of: base classes, actions, their forms, and the side bar."""
