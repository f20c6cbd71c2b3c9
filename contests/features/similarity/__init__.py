"""Find programs that resemble each other. A score is a reason to look, never a finding: it changes no result."""
