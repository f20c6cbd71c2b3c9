"""What all operators' pages are made of: lists, acts, dialogs and the side bar."""
