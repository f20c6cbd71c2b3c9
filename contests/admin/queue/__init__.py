"""What contests add to the pages about the queue."""
